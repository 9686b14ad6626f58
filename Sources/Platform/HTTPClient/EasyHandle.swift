import CCurl
import CCurlShim
import Glibc

/// The libcurl handle of one transfer, used only by the engine's thread.
final class EasyHandle: CurlHandle {
  let transfer: Transfer
  private var head = ResponseHead()

  /// libcurl must not use the handle after it has been deallocated; the engine removes it first.
  init(_ transfer: Transfer) throws(HTTPClientError) {
    self.transfer = transfer
    try super.init(transfer.request.url, protocols: "http,https", transfer.options)
    try configure()
  }

  // MARK: Options

  /// On a redirect, libcurl would repeat a custom method with its body, which is correct only for safe methods.
  private var followsRedirects: Bool {
    transfer.options.redirectsMax > 0 && (transfer.request.method == "GET" || transfer.request.method == "HEAD")
  }

  private func configure() throws(HTTPClientError) {
    let options = transfer.options
    try set(CURLOPT_REDIR_PROTOCOLS_STR, "http,https")
    try set(CURLOPT_USERAGENT, options.userAgent)
    if followsRedirects {
      try set(CURLOPT_FOLLOWLOCATION, 1)
      try set(CURLOPT_MAXREDIRS, options.redirectsMax)
    }
    switch options.version {
    case .automatic:
      try set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_2TLS))
      // Waits for the first connection's protocol negotiation instead of opening a second connection. Without TLS
      // there is none, and libcurl would wait until the first response has ended, which a stream may never do.
      if transfer.request.url.prefix(6).lowercased() == "https:" { try set(CURLOPT_PIPEWAIT, 1) }
    case .http1: try set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_1_1))
    case .http2: try set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE))
    }
    try configureCallbacks()
    try configureBody()
    try configureHeaders(options)
  }

  private func configureHeaders(_ options: HTTPClient.Options) throws(HTTPClientError) {
    let headers = transfer.request.headers
    var lines: [String] = []
    // Disables libcurl's `Expect` header, for which every large upload would wait for a response that many servers
    // never send.
    if headers["Expect"] == nil { lines.append("Expect:") }
    if headers["Content-Type"] == nil { lines.append("Content-Type:") }
    if let bearer = options.bearer, headers["Authorization"] == nil { lines.append("Authorization: Bearer \(bearer)") }
    // For libcurl, a header without a value must end with a semicolon.
    for field in headers { lines.append(field.value.isEmpty ? "\(field.name);" : "\(field.name): \(field.value)") }
    try set(CURLOPT_HTTPHEADER, list: lines)
  }

  private func configureBody() throws(HTTPClientError) {
    let method = transfer.request.method
    switch (transfer.request.body, method) {
    case (.none, "GET"): return try set(CURLOPT_HTTPGET, 1)
    case (_, "HEAD"): return try set(CURLOPT_NOBODY, 1)
    case (.none, "POST"), (.none, "PUT"), (.none, "PATCH"): try setBytes([])
    case (.none, _): break
    case (.bytes(let bytes), _): try setBytes(bytes)
    case (.stream(let length, _), _):
      try set(CURLOPT_UPLOAD, 1)
      if let length {
        let code = aether_curl_set_offset(easy, CURLOPT_INFILESIZE_LARGE, curl_off_t(length))
        try check(code, CURLOPT_INFILESIZE_LARGE)
      }
    }
    try set(CURLOPT_CUSTOMREQUEST, method)
  }

  private func setBytes(_ bytes: [UInt8]) throws(HTTPClientError) {
    try set(CURLOPT_POST, 1)
    let size = CURLOPT_POSTFIELDSIZE_LARGE
    try check(aether_curl_set_offset(easy, size, curl_off_t(bytes.count)), size)
    let code = bytes.withUnsafeBytes { buffer in
      // The buffer of an empty array may have no address, which libcurl would interpret as "use the read callback".
      guard let address = buffer.baseAddress else { return aether_curl_set_string(easy, CURLOPT_COPYPOSTFIELDS, "") }
      return aether_curl_set_pointer(easy, CURLOPT_COPYPOSTFIELDS, UnsafeMutableRawPointer(mutating: address))
    }
    try check(code, CURLOPT_COPYPOSTFIELDS)
  }

  // MARK: Callbacks

  private func configureCallbacks() throws(HTTPClientError) {
    let context = Unmanaged.passUnretained(self).toOpaque()
    try set(CURLOPT_WRITEDATA, context)
    try set(CURLOPT_HEADERDATA, context)
    try set(CURLOPT_READDATA, context)
    let onBody: aether_curl_data = { data, size, count, context in
      guard let handle = EasyHandle.from(context) else { return 0 }
      let bytes = UnsafeRawBufferPointer(start: data, count: size * count)
      return handle.transfer.didReceive(bytes) ? bytes.count : Int(CURL_WRITEFUNC_PAUSE)
    }
    let onHeader: aether_curl_data = { data, size, count, context in
      guard let handle = EasyHandle.from(context) else { return 0 }
      handle.didReceiveHeaderLine(UnsafeRawBufferPointer(start: data, count: size * count))
      return size * count
    }
    let onRead: aether_curl_data = { data, size, count, context in
      guard let handle = EasyHandle.from(context) else { return Int(CURL_READFUNC_ABORT) }
      switch handle.transfer.didAskForBody(UnsafeMutableRawBufferPointer(start: data, count: size * count)) {
      case .bytes(let count): return count
      case .pause: return Int(CURL_READFUNC_PAUSE)
      case .end: return 0
      }
    }
    try check(aether_curl_set_data(easy, CURLOPT_WRITEFUNCTION, onBody), CURLOPT_WRITEFUNCTION)
    try check(aether_curl_set_data(easy, CURLOPT_HEADERFUNCTION, onHeader), CURLOPT_HEADERFUNCTION)
    try check(aether_curl_set_data(easy, CURLOPT_READFUNCTION, onRead), CURLOPT_READFUNCTION)
  }

  private static func from(_ context: UnsafeMutableRawPointer?) -> EasyHandle? {
    context.map { Unmanaged<EasyHandle>.fromOpaque($0).takeUnretainedValue() }
  }

  private func didReceiveHeaderLine(_ line: UnsafeRawBufferPointer) {
    guard head.take(line) else { return }
    if !(followsRedirects && head.isRedirect) {
      transfer.didReceiveHead(Transfer.Head(status: head.status, headers: head.headers))
    }
  }

  // MARK: Completion

  func outcome(_ code: CURLcode) -> Result<Void, HTTPClientError> {
    guard code != CURLE_OK else {
      // A redirect without a usable location is returned as the response.
      transfer.didReceiveHead(Transfer.Head(status: head.status, headers: head.headers))
      return .success(())
    }
    return .failure(
      CurlFailure.error(facts(code, hasAnswer: head.status != 0), request: transfer.request, options: transfer.options))
  }
}

extension Duration {
  var milliseconds: Int { Int(components.seconds) * 1000 + Int(components.attoseconds / 1_000_000_000_000_000) }
}
