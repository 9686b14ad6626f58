import BackupFormat
import ClusterAPI
import Gateway
import HTTPServer
import JSON
import Model
import System

/// The remote calls that reach ``NodeBackups``, ``NodeRestores`` and ``NodeCopies`` on any node.
struct BackupCalls: Sendable {
  let backUp: NodeCall
  let list: NodeCall
  let verify: NodeCall
  let changePassword: NodeCall
  let find: NodeCall
  let fetch: NodeCall
  let save: NodeCall
  let copy: NodeCall
  let transfer: RestoreTransfer

  init(_ context: ServiceContext) {
    let layout = StateLayout(context)
    let locks = NamedLocks()
    let backups = NodeBackups(layout: layout, locks: locks)
    let restores = NodeRestores(layout, locks)
    backUp = NodeCall("backup") { try await backups.backUp(BackUpRequest($0), $1).json }
    verify = NodeCall("backup-verify") { request, report in
      try await backups.verify(RepositoryRequest(request), report)
      return true
    }
    changePassword = NodeCall("backup-password") { request, report in
      try await backups.changePassword(PasswordRequest(request), report)
      return true
    }
    list = NodeCall("backup-list") { try await restores.list(RepositoryRequest($0), $1) }
    find = NodeCall("backup-find") { try await restores.find(FetchRequest($0), $1).json }
    fetch = NodeCall("backup-fetch") { try await restores.fetch(FetchRequest($0), $1) }
    let copies = NodeCopies(layout, locks)
    save = NodeCall("data-save") { try await copies.take(SaveStep($0), $1) }
    copy = NodeCall("data-copy") { request, _ in
      try await copies.handle(CopyRequest(request))
      return true
    }
    transfer = RestoreTransfer(restores: restores, workFolder: layout.workFolder)
    // A daemon that was killed has left its temporary files beside restic's cache.
    for name in (try? Files.names(in: layout.workFolder)) ?? [] where name != "cache" {
      try? Files.removeTree("\(layout.workFolder)/\(name)")
    }
  }

  var routes: [Route] {
    [backUp, list, verify, changePassword, find, fetch, save, copy].map(\.route) + [transfer.route]
  }
}
