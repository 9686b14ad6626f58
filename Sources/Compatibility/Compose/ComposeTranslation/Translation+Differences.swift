import ComposeFormat
import ContainersSchema
import DockerSyntax
import OperationsSchema

/// Warnings about fields that are accepted, but deliberately behave differently than in Docker. The manual has a table
/// of them, against which compose_differential.py checks the messages.
extension Translation {
  /// The note about the differences that affect every project, whatever fields it uses.
  public static let noteOfDefaults = "a few defaults are not Docker's; see \"Differences from Docker\" in the manual"

  mutating func warnOfDifferences(in member: Member) {
    let service = member.service
    if let field = service["extra_hosts"], !field.items.isEmpty {
      findings.warn(field.place, "these names resolve by DNS, and are not in /etc/hosts")
    }
    if service["privileged"]?.flag != true { warnOfPrivileges(in: member) }
    for section in ["secrets", "configs"] {
      for item in service[section]?.items ?? [] where item["mode"] == nil {
        let declaration = project.declarations[section]?[item["source"]?.text ?? ""]
        guard let path = declaration?["file"]?.text, surroundings.isPrivateFile(path) else { continue }
        findings.warn(
          item.place, "every user in the container can read its copy of this private file; write uid and mode")
      }
    }
  }

  private mutating func warnOfPrivileges(in member: Member) {
    let service = member.service
    let added = DockerSyntax.capabilityNames(service["cap_add"]?.words ?? [])
    if added.contains("SYS_ADMIN"), !service.sharesUsers {
      findings.warn(service["cap_add"]?.place, "SYS_ADMIN allows mount only with userns_mode: host")
    }
    let image = surroundings.images[member.container.image ?? ""]?.configuration
    let user = service["user"]?.filled?.text ?? image?.user ?? ""
    if ["", "0", "root"].contains(user.prefix { $0 != ":" }) { return }
    if !added.isEmpty {
      findings.warn(
        service["cap_add"]?.place, "the service's user holds these capabilities itself; in Docker, only root does")
    }
    if service.sharesUsers, member.container.noNewPrivileges != true {
      findings.warn(service.place, "has the host's users, so setuid programs such as sudo have no effect")
    }
  }
}
