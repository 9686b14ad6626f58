import Glibc
import System

/// The family of a Linux distribution. It determines which commands Aether suggests to an administrator.
public enum Distribution: Sendable {
  case ubuntu(release: String)
  case debian, fedora, suse, arch

  /// The distribution of this host according to os-release(5). An unknown distribution counts as Debian.
  public static var current: Distribution {
    let lines = ((try? Files.text("/etc/os-release")) ?? "").split(separator: "\n")
    func values(_ name: String) -> [Substring] {
      lines.first { $0.hasPrefix(name + "=") }?.dropFirst(name.count + 1).split { " \"'".contains($0) } ?? []
    }
    let names = values("ID") + values("ID_LIKE")
    if names.first == "ubuntu" { return .ubuntu(release: values("VERSION_ID").joined()) }
    if names.contains("fedora") || names.contains("rhel") { return .fedora }
    if names.contains("suse") { return .suse }
    return names.contains("arch") ? .arch : .debian
  }

  /// The processor architecture, as `uname -m` prints it.
  public static var architecture: String {
    var names = utsname()
    uname(&names)
    return withUnsafeBytes(of: names.machine) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
  }

  /// Returns the command that installs these packages, which are given by their Debian names.
  public func install(_ packages: [String]) -> String {
    let names = packages.joined(separator: " ")
    switch self {
    case .debian, .ubuntu: return "apt-get install \(names)"
    case .fedora: return "dnf install \(names)"
    case .suse:
      return "zypper install " + packages.map { $0 == "qemu-system-x86" ? "qemu-x86" : $0 }.joined(separator: " ")
    case .arch: return "pacman -S \(names)"
    }
  }

  /// The command that installs a newer kernel and reboots.
  public var kernelUpgrade: String {
    switch self {
    case .ubuntu(let release): "apt-get install linux-generic-hwe-\(release) && reboot"
    case .debian: "apt-get install linux-image-$(dpkg --print-architecture) && reboot"
    case .fedora: "dnf upgrade kernel && reboot"
    case .suse: "zypper update kernel-default && reboot"
    case .arch: "pacman -Syu linux && reboot"
    }
  }

  /// Returns the command that adds arguments to the kernel's command line and reboots.
  public func boot(with arguments: String) -> String {
    // Raspberry Pi OS has no GRUB, and reads the command line from a file.
    if let file = ["/boot/firmware/cmdline.txt", "/boot/cmdline.txt"].first(where: Files.exists) {
      return "sed -i '1 s/$/ \(arguments)/' \(file) && reboot"
    }
    let edit = "sed -i 's/^GRUB_CMDLINE_LINUX=\"/&\(arguments) /' /etc/default/grub"
    switch self {
    case .fedora: return "grubby --update-kernel=ALL --args='\(arguments)' && reboot"
    case .debian, .ubuntu: return "\(edit) && update-grub && reboot"
    case .suse: return "\(edit) && update-bootloader && reboot"
    case .arch: return "\(edit) && grub-mkconfig -o /boot/grub/grub.cfg && reboot"
    }
  }
}
