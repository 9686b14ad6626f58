import JSON
import Model
import Testing

@testable import BackupFormat

@Suite struct RepositoryTests {
  @Test(arguments: [
    ("/mnt/a", "/mnt/a/nodes/w1"), ("local:/mnt/a", "/mnt/a/nodes/w1"),
    ("sftp:ada@host:/a", "sftp:ada@host:/a/nodes/w1"),
    ("s3:https://host/a/", "s3:https://host/a//nodes/w1"), ("azure:box:/", "azure:box:/nodes/w1"),
    ("gs:bucket:/a", "gs:bucket:/a/nodes/w1"), ("b2:bucket", "b2:bucket:/nodes/w1"),
    ("b2:bucket:a", "b2:bucket:a/nodes/w1"),
    ("swift:box:/a/", "swift:box:/a/nodes/w1"), ("rclone:drive:", "rclone:drive:nodes/w1"),
    ("rest:https://host", "rest:https://host/node-w1/"), ("rest:https://host/ada/", "rest:https://host/ada/node-w1/"),
    ("rest:https://host/ada/a", "rest:https://host/ada/a-node-w1/"),
  ])
  func aWorkerHasItsOwnRepository(location: String, expected: String) {
    #expect(RepositoryLocation(location)?.ofWorker("w1") == expected)
  }

  @Test(arguments: ["", "backups", "local:a", "s3:", "ftp:host", "/a\nb"])
  func otherLocationsAreRefused(text: String) { #expect(RepositoryLocation(text) == nil) }

  @Test func aRetryIsReportedWithItsReason() {
    var output = ResticOutput()
    let line = "Stat(<config/>) returned error, retrying after 1.1s: Stat: Access Denied."
    #expect(output.take(Array(line.utf8), isError: true) == .retry("Stat: Access Denied."))
    #expect(output.take(Array("Fatal: wrong password".utf8), isError: true) == nil)
  }

  @Test(arguments: [
    #""snapshots": ["--target=/"]"#,
    #""hostPaths": [{"path": "/a", "source": "/a/../../pki", "changes": null, "shared": []}]"#,
    #""folders": [{"path": "a", "source": "/a", "changes": "../a", "shared": []}]"#,
  ])
  func aManifestCannotLeadOutOfTheDownload(member: String) throws {
    var manifest = try #require(Manifest().json.objectValue)
    _ = try Manifest(.object(manifest))
    for changed in try #require(JSON.parse("{\(member)}").objectValue).members {
      manifest[changed.name] = changed.value
    }
    #expect(throws: APIError.self) { try Manifest(.object(manifest)) }
  }
}
