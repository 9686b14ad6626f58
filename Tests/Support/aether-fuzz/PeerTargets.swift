import AutomataSchema
import Containerfile
import HTTP
import HostPrograms
import Identity
import JSON
import Model
import WireFormats

@testable import AutomatonService
@testable import BackupFormat
@testable import ConsoleService
@testable import RouteService
@testable import WireService

/// What devices, servers and programs answer, and the texts with which users describe them.
let peerTargets: [String: Target] = [
  "digest-challenge": Target(text: #"realm="a\"b", qop="auth,auth-int", algorithm=SHA-256, nonce=n, opaque="o""#) {
    let authentication = DigestAuthentication(user: "u", password: "p")
    guard authentication.adopt(challengeIn: ["Digest " + $0]) else { return }
    precondition((try? authentication.authorization(method: "GET", path: "/"))?.hasPrefix("Digest ") == true)
  },
  "modbus": Target(sample: [1, 3, 2, 0, 7, 0xF9, 0x86], run: readModbusAnswer),
  "chip": Target(json: chipSample) { chip in
    let spec: JSON = ["source": "a", "chips": [chip]]
    guard let valid = try? V1.Automaton.schema.validated(spec, as: V1.Automaton.Spec.self) else { return }
    for declared in valid.chips { _ = try? DescribedChip(declared, path: "") }
  },
  "accept-encoding": Target(text: "gzip;q=0.5, zstd, *;q=0, identity;q=1e-3") {
    _ = ResponseCompression.format(acceptedBy: HTTPHeaders([("accept-encoding", $0)]))
  },
  "renewal-window": Target(json: renewalSample) { json in
    guard let window = RenewalWindow(json) else { return }
    precondition(window.start + (window.end - window.start) / 256 * 255 <= window.end)
  },
  "user-info": Target(text: #"{"sub":"a","email":"A@b","email_verified":true}"#) { text in
    guard case .claims(let claims) = UserInfo(status: 200, body: Array(text.utf8), subject: "a") else { return }
    precondition(claims["sub"] == "a")
    precondition(JSONObject([("email", "other@b")]).completed(by: claims)["email"] == "other@b")
  },
  "password-fields": Target(json: passwordSample, run: readPasswordFields),
  "upstream-chain": Target(text: "-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n") {
    _ = try? UpstreamChain(pem: $0)
  },
  "restic": Target(text: resticSample, run: readResticText),
  "program-version": Target(text: "OpenSSH_9.2p1 v1.2.3") { text in
    guard let version = ProgramVersion(output: text) else { return }
    precondition(ProgramVersion(output: version.description) == version)
  },
  "dockerignore": Target(text: "**/a\n!b/**/[c-d]*\n/e/../f?\n") { text in
    guard var place = (try? IgnoreRules(text))?.top else { return }
    for name in ["b", "a", "c"] { place = place.entering(Array(name.utf8)) }
    _ = place.isIgnored || place.mayHaveExceptions
  },
]

private let chipSample = """
  {"name":"a","address":72,"every":"1s","steps":[{"write":[1],"wait":"10ms"},{"read":3}],
  "checks":[{"byte":0,"bytes":2,"crc8":49,"initial":255},{"byte":0,"bytes":1,"mask":128,"equals":0}],
  "readings":[{"name":"b","byte":0,"bytes":2,"shift":1,"bits":12,"signed":true,"scale":0.5,"offset":-40}]}
  """

private let renewalSample = #"{"suggestedWindow":{"start":"2027-01-02T04:00:00Z","end":"2027-01-03T04:00:00.5+01:00"}}"#

private let passwordSample = """
  {"email":" Ada@example.com","password":"p","code":"123 456","key":"GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ",
  "lifetimeSeconds":60}
  """

private let resticSample = """
  rest:https://host/name/
  {"message_type":"error","message":"a"}
  Save returned error, retrying after 1s: no space left
  """

@Sendable private func readPasswordFields(_ json: JSON) {
  guard var fields = try? FieldReader(json, path: "") else { return }
  if let email = try? fields.email("email") { precondition(EmailAddress.normalized(email) == email) }
  if let code = try? fields.optionalCode("code") { precondition(UInt32(code) != nil) }
  _ = try? fields.password("password")
  _ = try? fields.totpKey("key")
  _ = try? fields.lifetime(defaultDays: 1, daysMax: 30)
}

@Sendable private func readModbusAnswer(_ bytes: [UInt8]) {
  _ = try? ModbusFrame.unwrap(bytes, transaction: 1)
  let requests: [[UInt8]] = [[3, 0, 0, 0, 1], [6, 0, 0, 0, 7]]
  for request in requests {
    guard let answer = ModbusSerialFrame.answer(to: request, unit: 1, in: bytes) else { continue }
    precondition(answer[0] & 0x7F == request[0])
    try? ModbusPoint.confirm(answer, ofWrite: request)
  }
}

/// The first line is also read as the location of a repository.
@Sendable private func readResticText(_ text: String) {
  let lines = text.split(separator: "\n")
  var output = ResticOutput()
  for line in lines { _ = output.take(Array(line.utf8), isError: true) }
  precondition(output.failure(of: "backup", exit: nil, accepting: 3) != nil)
  guard let location = lines.first.flatMap({ RepositoryLocation(String($0)) }) else { return }
  precondition(RepositoryLocation(location.ofWorker("w"))?.storage == location.storage)
  _ = location.withLogin(from: ["RESTIC_REST_USERNAME": "u"])
}
