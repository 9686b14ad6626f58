import CLinux
import Glibc
import Testing

@testable import Linux

@Suite struct NamesTests {
  @Test func capabilities() {
    #expect(Capabilities(name: "CAP_NET_BIND_SERVICE") == .netBindService)
    #expect(Capabilities(name: "net_bind_service") == .netBindService)
    #expect(Capabilities(name: "nonsense") == nil)
    #expect(Capabilities.names.count == 41)
    #expect(Capabilities([.chown, .setfcap]).memberNames == ["CHOWN", "SETFCAP"])
  }

  @Test func signals() {
    #expect(PosixSignal(name: "SIGTERM") == .terminate)
    #expect(PosixSignal(name: "kill") == .kill)
    #expect(PosixSignal(name: "64")?.rawValue == 64)
    #expect(PosixSignal(name: "0") == nil && PosixSignal(name: "") == nil && PosixSignal(name: "65") == nil)
    #expect(PosixSignal.user1.description == "SIGUSR1")
    let numbers: [String: Int32] = [
      "SIGIOT": 6, "sigcld": 17, "Poll": 29, "STKFLT": 16, "RTMIN": 34, "SIGRTMIN+3": 37, "rtmin+30": 64,
      "SIGRTMAX": 64, "SIGRTMAX-30": 34,
    ]
    for (name, number) in numbers { #expect(PosixSignal(name: name)?.rawValue == number, "\(name)") }
    for name in ["SIG", "+9", "RTMIN+", "RTMIN+31", "RTMIN-1", "RTMAX+1", "RTMAX--1", "RTMIN+2147483647", "RTM"] {
      #expect(PosixSignal(name: name) == nil, "\(name)")
    }
    for signal in (1...64).map({ PosixSignal(rawValue: $0) }) { #expect(PosixSignal(name: "\(signal)") == signal) }
    #expect([49, 50].map { PosixSignal(rawValue: $0).description } == ["SIGRTMIN+15", "SIGRTMAX-14"])
  }

  @Test func resourceLimits() {
    #expect(ResourceLimit.Resource(name: "RLIMIT_NOFILE") == .openFiles)
    #expect(ResourceLimit.Resource(name: "core") == .core)
    #expect(ResourceLimit.Resource.openFiles.rawValue == Int32(RLIMIT_NOFILE.rawValue))
  }

  @Test func seccompProfile() {
    let filter = SeccompFilter.standard
    #expect(filter.instructions.count < 255)
    #expect(filter.bytes.count == filter.instructions.count * 8)
    let here = clinux_audit_arch
    func action(_ call: Int32, _ first: UInt64 = 0, _ second: UInt64 = 0) -> UInt32? {
      filter.evaluate(architecture: here, call: call, firstArgument: first, secondArgument: second)
    }
    for call in SeccompFilter.refused {
      #expect(action(call.number) == SeccompFilter.fails(errno: EPERM), "\(call.name)")
    }
    #expect(action(clinux_syscall_clone3) == SeccompFilter.fails(errno: ENOSYS))
    #expect(action(clinux_syscall_clone) == SeccompFilter.allow)
    #expect(action(clinux_syscall_clone, Namespaces.user.rawValue | 17) == SeccompFilter.fails(errno: EPERM))
    #expect(action(clinux_syscall_clone, 0x0100_0000 | 17) == SeccompFilter.allow)
    let refused = SeccompFilter.fails(errno: EPERM)
    for family in 0..<64 as Range<UInt64> {
      let isRefused = family == 38 /* AF_ALG */ || family == 40 /* AF_VSOCK */
      #expect(action(clinux_syscall_socket, family) == (isRefused ? refused : SeccompFilter.allow), "\(family)")
    }
    for request in [0x5412 /* TIOCSTI */, 0x541C /* TIOCLINUX */] as [UInt64] {
      #expect(action(clinux_syscall_ioctl, 0, request) == refused)
      // The kernel uses only the lower half.
      #expect(action(clinux_syscall_ioctl, 0, request | 1 << 32) == refused)
    }
    #expect(action(clinux_syscall_ioctl, 0x5412, 0x5413 /* TIOCGWINSZ */) == SeccompFilter.allow)
    #expect(action(clinux_syscall_personality, 0xFFFF_FFFF) == SeccompFilter.allow)
    #expect(action(clinux_syscall_personality, 0x004_0000 /* ADDR_NO_RANDOMIZE */) == refused)
    #expect(action(0) == SeccompFilter.allow)
    #expect(action(0x4000_0000) == SeccompFilter.fails(errno: ENOSYS))
    #expect(filter.evaluate(architecture: 0x4000_0003, call: 0) == SeccompFilter.fails(errno: ENOSYS))
  }
}
