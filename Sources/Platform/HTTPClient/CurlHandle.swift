import CCurl
import CCurlShim
import Glibc

/// A libcurl easy handle with the options that all protocols share: the destination, the TLS settings and the timeouts.
class CurlHandle {
  /// Whether libcurl is usable. The first access initializes it.
  static let isLoaded = curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK
  static let notLoaded = HTTPClientError(
    .other(Int(CURLE_FAILED_INIT.rawValue)), "libcurl cannot be loaded (package libcurl4)")

  let easy: UnsafeMutableRawPointer
  /// The lists that were passed as options. libcurl does not copy them, so they live as long as the handle.
  private var lists: [UnsafeMutablePointer<curl_slist>?] = []
  private let errorBuffer: UnsafeMutablePointer<CChar>

  init(_ url: String, protocols: String, _ options: HTTPClient.Options) throws(HTTPClientError) {
    guard Self.isLoaded, let easy = curl_easy_init() else { throw Self.notLoaded }
    self.easy = easy
    errorBuffer = .allocate(capacity: Int(CURL_ERROR_SIZE))
    errorBuffer.initialize(repeating: 0, count: Int(CURL_ERROR_SIZE))
    try set(CURLOPT_ERRORBUFFER, errorBuffer)
    try set(CURLOPT_URL, url)
    try set(CURLOPT_PROTOCOLS_STR, protocols)
    try set(CURLOPT_NOSIGNAL, 1)
    try set(CURLOPT_TCP_KEEPALIVE, 1)
    try set(CURLOPT_PROXY, options.proxy ?? "")
    // The headers of a proxy's response are not those of the server.
    try set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1)
    try set(CURLOPT_BUFFERSIZE, 16 << 10)
    if let path = options.unixSocketPath { try set(CURLOPT_UNIX_SOCKET_PATH, path) }
    if let address = options.connectTo { try set(CURLOPT_CONNECT_TO, list: ["::" + address]) }
    // The prefix + makes the entry expire like other entries of the DNS cache.
    if let entry = options.resolved { try set(CURLOPT_RESOLVE, list: ["+" + entry]) }
    if options.alwaysTunnels { try set(CURLOPT_HTTPPROXYTUNNEL, 1) }
    try configureTimeouts(options)
    try configureTLS(options.tls)
  }

  deinit {
    curl_easy_cleanup(easy)
    for list in lists { curl_slist_free_all(list) }
    errorBuffer.deallocate()
  }

  /// Collects what libcurl knows about a failed transfer, so that ``CurlFailure`` can classify it.
  func facts(_ code: CURLcode, hasAnswer: Bool) -> CurlFailure.Facts {
    let detail = String(cString: errorBuffer)
    return CurlFailure.Facts(
      code: code, message: detail.isEmpty ? String(cString: curl_easy_strerror(code)) : detail,
      osError: Int32(truncatingIfNeeded: aether_curl_get_long(easy, CURLINFO_OS_ERRNO)),
      isConnected: aether_curl_get_offset(easy, CURLINFO_PRETRANSFER_TIME_T) > 0,
      elapsed: .microseconds(aether_curl_get_offset(easy, CURLINFO_TOTAL_TIME_T)), hasAnswer: hasAnswer)
  }

  func set(_ option: CURLoption, list lines: [String]) throws(HTTPClientError) {
    var list: UnsafeMutablePointer<curl_slist>?
    for line in lines { list = curl_slist_append(list, line) ?? list }
    lists.append(list)
    try set(option, list)
  }

  func set(_ option: CURLoption, _ value: Int) throws(HTTPClientError) {
    try check(aether_curl_set_long(easy, option, value), option)
  }

  func set(_ option: CURLoption, _ value: String) throws(HTTPClientError) {
    try check(aether_curl_set_string(easy, option, value), option)
  }

  func set(_ option: CURLoption, _ value: UnsafeMutableRawPointer?) throws(HTTPClientError) {
    try check(aether_curl_set_pointer(easy, option, value), option)
  }

  /// Throws if `code`, the result of setting `option`, is an error.
  func check(_ code: CURLcode, _ option: CURLoption) throws(HTTPClientError) {
    guard code != CURLE_OK else { return }
    let text = String(cString: curl_easy_strerror(code))
    throw HTTPClientError(.invalidRequest, "libcurl rejects option \(option.rawValue): \(text)")
  }

  private func configureTimeouts(_ options: HTTPClient.Options) throws(HTTPClientError) {
    try set(CURLOPT_CONNECTTIMEOUT_MS, max(1, options.connectTimeout.milliseconds))
    if let total = options.totalTimeout { try set(CURLOPT_TIMEOUT_MS, max(1, total.milliseconds)) }
    if let rate = options.minimumRate {
      try set(CURLOPT_LOW_SPEED_LIMIT, max(1, rate.bytesPerSecond))
      // libcurl uses whole seconds.
      try set(CURLOPT_LOW_SPEED_TIME, max(1, (rate.over.milliseconds + 999) / 1000))
    }
  }

  private func configureTLS(_ tls: HTTPClient.TLS) throws(HTTPClientError) {
    try set(CURLOPT_SSLVERSION, Int(CURL_SSLVERSION_TLSv1_2))
    try set(CURLOPT_SSL_VERIFYPEER, 1)
    try set(CURLOPT_SSL_VERIFYHOST, tls.verifiesHostName ? 2 : 0)
    try setPEM(tls.authority, file: CURLOPT_CAINFO, blob: CURLOPT_CAINFO_BLOB)
    // With a custom CA, the system's CAs must not be trusted as well.
    if tls.authority != nil { try set(CURLOPT_CAPATH, nil) }
    try setPEM(tls.certificate, file: CURLOPT_SSLCERT, blob: CURLOPT_SSLCERT_BLOB)
    try setPEM(tls.key, file: CURLOPT_SSLKEY, blob: CURLOPT_SSLKEY_BLOB)
  }

  private func setPEM(_ pem: HTTPClient.PEM?, file: CURLoption, blob: CURLoption) throws(HTTPClientError) {
    switch pem {
    case nil: return
    case .file(let path): try set(file, path)
    case .text(let text):
      var text = text
      try check(text.withUTF8 { aether_curl_set_blob(easy, blob, $0.baseAddress, $0.count) }, blob)
    }
  }
}
