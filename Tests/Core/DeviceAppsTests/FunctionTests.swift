import AppABI
import AppDevices
import Bytes
import DataItems
import Foundation
import Testing

@testable import DeviceApps

struct FunctionTests {
  private let output = Puppet.output

  @Test func printfIsThatOfGlibc() throws {
    var numbers = seeded("printf")
    let app = try Puppet()
    for _ in 0..<1000 {
      let conversion = "diuxXofeEgG".randomElement(using: &numbers)!
      let isReal = "feEgG".contains(conversion)
      // With `#`, glibc drops the zeros of a `%g` that is rounded up to the next power of ten.
      let flags = "-+ #0".filter {
        Int.random(in: 0..<4, using: &numbers) == 0 && ($0 != "#" || !"gG".contains(conversion))
      }
      let size = isReal ? "" : ["", "h", "hh", "ll"].randomElement(using: &numbers)!
      let format =
        "<%\(flags)\(["", "3", "14"].randomElement(using: &numbers)!)"
        + "\(["", ".0", ".1", ".4", ".17"].randomElement(using: &numbers)!)\(size)\(conversion)>"
      let reals = [
        0, -0.0, 0.5, 2.5, 0.05, 9.9999995, 1e-5, 999_999.5, .infinity, 1e300, .random(in: -99...99, using: &numbers),
      ]
      let bits =
        isReal
        ? reals.randomElement(using: &numbers)!.bitPattern : numbers.next() >> Int.random(in: 0...64, using: &numbers)
      var expected = [CChar](repeating: 0, count: 512)
      let count = withVaList([isReal ? Double(bitPattern: bits) : bits]) { vsnprintf(&expected, 512, format, $0) }
      let result = app(
        "snprintf", output, 512, .init(stringLiteral: format), .bytes(withUnsafeBytes(of: bits, Array.init)))
      #expect(
        result == count && app.bytes(count) == expected.prefix(Int(count)).map { UInt8($0) },
        "\(format) \(bits): \(app.text)")
    }
    #expect(app("snprintf", output, 4, "%5s|%%", .bytes([0, 0, 0, 0])) == 8 && app.text == "(nu")
    #expect(app("sprintf", output, "%9999d", 0) == -90)
    // The smallest number has 751 digits.
    let tiny = Puppet.Argument.bytes((0..<800).map { $0 % 8 == 0 ? 1 : 0 })
    #expect(app("sprintf", output, .init(stringLiteral: String(repeating: "%.0f", count: 100)), tiny) == -90)
  }

  @Test func stringsAreThoseOfGlibc() throws {
    var numbers = seeded("strings")
    let app = try Puppet()
    for _ in 0..<200 {
      func text(_ letters: String, _ most: Int) -> String {
        String((0..<Int.random(in: 0...most, using: &numbers)).map { _ in letters.randomElement(using: &numbers)! })
      }
      let (a, b, digits) = (text("abAB", 12), text("abA", 3), text(" -+", 1) + text("0x", 2) + text("0179af", 9))
      let (left, right) = (Puppet.Argument(stringLiteral: a), Puppet.Argument(stringLiteral: b))
      #expect(app("strcmp", left, right) == strcmp(a, b).signum())
      #expect(app("strncasecmp", left, right, 2) == strncasecmp(a, b, 2).signum())
      #expect(app("strspn", left, right) == strspn(a, b) && app("strcspn", left, right) == strcspn(a, b))
      a.withCString { start in
        #expect(Int(app("strstr", left, right)) == strstr(start, b).map { UnsafePointer($0) - start + 0x4000 } ?? 0)
      }
      let base = [0, 8, 10, 16].randomElement(using: &numbers)! as Int32
      digits.withCString { start in
        var end: UnsafeMutablePointer<CChar>?
        #expect(
          app("strtol", .init(stringLiteral: digits), output, .number(base))
            == Int32(clamping: strtol(start, &end, base)))
        #expect(Int(app.bytes(1)[0]) == UnsafePointer(end!) - start, "\(digits)")
      }
    }
  }

  @Test func drawingIsThatOfANode() throws {
    var numbers = seeded("drawing")
    var limits = AppLimits()
    (limits.screenWidth, limits.screenHeight) = (48, 40)
    let app = try Puppet(on: Bench(limits: limits))
    var node = AppDevices.Canvas(width: 48, height: 40)
    let picture = (0..<5000).map { _ in UInt8.random(in: 0...1, using: &numbers) }
    for round in 0..<420 {
      let n: [Int] = (0..<6).map { _ in
        Int.random(in: 0..<12, using: &numbers) > 0
          ? .random(in: -8...50, using: &numbers)
          : [Int(Int32.max), Int(Int32.min), 70000].randomElement(using: &numbers)!
      }
      let color = UInt16(round + 1)
      func call(_ name: String, _ count: Int, _ more: Puppet.Argument...) {
        let row = AppABI.NativeTable.functions(module: "env", name: "display_" + name)[0]
        _ = app.call(row, n[..<count].map { .number(Int32($0)) } + more + [.number(Int32(color))])
      }
      let text = String(UnicodeScalar(UInt8.random(in: 33...126, using: &numbers))) + "\u{E9}\ng"
      switch round % 14 {
      case 0: (_, _) = (call("rect", 4), node.fill(n[0], n[1], n[2], n[3], color))
      case 1: (_, _) = (call("rect_outline", 4), node.outline(n[0], n[1], n[2], n[3], color))
      case 2: (_, _) = (call("line", 4), node.line(n[0], n[1], n[2], n[3], color))
      case 3: (_, _) = (call("circle", 3), node.circle(n[0], n[1], n[2], color))
      case 4: (_, _) = (call("circle_fill", 3), node.fillCircle(n[0], n[1], n[2], color))
      case 5: (_, _) = (call("rounded_rect", 5), node.roundedRectangle(n[0], n[1], n[2], n[3], n[4], color))
      case 6: (_, _) = (call("rounded_rect_fill", 5), node.fillRoundedRectangle(n[0], n[1], n[2], n[3], n[4], color))
      case 7: (_, _) = (call("triangle", 6), node.triangle(n[0], n[1], n[2], n[3], n[4], n[5], color))
      case 8: (_, _) = (call("triangle_fill", 6), node.fillTriangle(n[0], n[1], n[2], n[3], n[4], n[5], color))
      case 9: (_, _) = (call("text", 2, .init(stringLiteral: text)), node.text(n[0], n[1], text, .small, color))
      case 10: (_, _) = (call("text_large", 2, .init(stringLiteral: text)), node.text(n[0], n[1], text, .large, color))
      case 11: (_, _) = (call("text_huge", 2, .init(stringLiteral: text)), node.text(n[0], n[1], text, .huge, color))
      case 12:
        call("progress_bar", 6, 7)
        node.progressBar(n[0], n[1], n[2], n[3], value: n[4], maximum: n[5], 7, color)
      default:
        call("bitmap_transparent", 4, .bytes(picture), 5000, 256)
        _ = picture.withUnsafeBytes { node.bitmap(n[0], n[1], n[2], n[3], $0, key: 256) }
      }
      let canvas = try #require(app.bench.part.canvas)
      let isSame = node.pixels.withUnsafeBytes { memcmp($0.baseAddress!, canvas.pixels, $0.count) == 0 }
      try #require(isSame, "shape \(round % 14) \(n)")
    }
    #expect(try Puppet("other", on: app.bench)("display_clear", 0) == -16)
  }

  @Test func filesAreWhatWasWritten() throws {
    var numbers = seeded("files")
    let app = try Puppet()
    var models: [[UInt8]] = [[], []]
    let handles = [app("fs_open", "a", 12), app("fs_open", "/./b", 12)].map { Puppet.Argument.number($0) }
    var positions = [0, 0]
    for round in 0..<40 {
      let file = Int.random(in: 0...1, using: &numbers)
      if Bool.random(using: &numbers) || positions[file] > 9000 {
        positions[file] = .random(in: 0...5000, using: &numbers)
        #expect(app("fs_seek", handles[file], .number(Int32(positions[file])), 0) == 0)
      }
      let count = [1, 700, 9000].randomElement(using: &numbers)!
      if round % 3 == 2 {
        let expected = Array(models[file].dropFirst(positions[file]).prefix(count))
        #expect(app.bytes(app("fs_read", handles[file], output, .number(Int32(count)))) == expected)
        positions[file] += expected.count
      } else {
        let bytes = (0..<count).map { UInt8(truncatingIfNeeded: $0 * 7 + round) }
        #expect(app("fs_write", handles[file], .bytes(bytes), .number(Int32(count))) == count)
        models[file] += repeatElement(0, count: max(0, positions[file] + count - models[file].count))
        models[file].replaceSubrange(positions[file]..<positions[file] + count, with: bytes)
        positions[file] += count
      }
      #expect(app("fs_tell", handles[file]) == positions[file])
    }
    app.bench.perform(.controlApp, ["name": "puppet", "action": "stop"])
    #expect(try ["a", "b"].map { try app.bench.device.files.read(Array("apps/puppet/files/\($0)".utf8)) } == models)
  }

  @Test func foldersQuotasAndOtherApps() throws {
    let app = try Puppet("one", ["storage": .integer(2048)])
    #expect(
      [app("fs_open", "d/f", 9), app("fs_mkdir", "d"), app("fs_mkdir", "d"), app("storage_open", "d/f", 1)] == [
        -2, 0, -17, 0,
      ])
    #expect(
      [app("storage_write", 0, output, 1000), app("storage_write", 0, output, 25), app("fs_write", 0, output, 1)] == [
        1000, -28, -9,
      ])
    #expect([app("storage_read", 0, output, 1), app("fs_open", "e", 9), app("fs_open", "d/f/g", 9)] == [-9, -28, -20])
    #expect(app("storage_list", "", output, 64) == 4 && app.text == "d/\n")
    #expect(app("fs_stat", "d/f", output) == 0 && app.bytes(5) == [0xE8, 3, 0, 0, 0])
    #expect(app("settings_set", "k", "v") == 0)
    let other = try Puppet("two", on: app.bench, ["capabilities": .integer(1 << 6 | 1 << 23)])
    #expect(
      [other("storage_open", "d/f", 0), other("storage_open", "../../one/files/d/f", 0), other("storage_open", "x", 1)]
        == [-2, -13, -1])
    #expect(
      [other("settings_get", "k", output, 8), app("settings_get", "k", output, 1), app("settings_get", "k", output, 2)]
        == [-2, -90, 0])
    #expect([app("settings_delete", "k"), app("settings_delete", "k")] == [0, -2])
    #expect(
      [app("fs_unlink", "d"), app("storage_delete", "d"), app("storage_delete", "d/f"), app("fs_unlink", "d")] == [
        -39, -21, 0, 0,
      ])
  }

  @Test func messagesAreBoundedAndGuarded() throws {
    let app = try Puppet("one")
    let other = try Puppet("two", on: app.bench, ["capabilities": .integer(1 << 17)])
    #expect(
      ["a.*.c", "a/#", "safe!", "one.cmd", "a.#.c", "*!"].map { app("msg_subscribe", $0) } == [0, 0, 0, 0, -22, -22])
    #expect(
      ["a.b.c", "a", "b", "a.*", "akira.x", "one.cmd"].map { other("msg_publish", $0, "x", 1) } == [
        2, 1, 0, -22, -1, -1,
      ])
    #expect((0..<17).map { _ in other("msg_publish", "safe", "x", 1) } == repeatElement(1, count: 16) + [-11])
    #expect((0..<2).map { _ in other("msg_publish", "a", output, 4096) } == [1, 0])
    #expect(
      [app("msg_pending", "a/#"), app("msg_try_recv", "a.*.c", output, 9), app("msg_try_recv", "a.*.c", output, 9)] == [
        3, 1, -11,
      ])
  }

  @Test func pinsBelongToOneAppUntilItEnds() throws {
    let app = try Puppet("one")
    let other = try Puppet("two", on: app.bench, ["capabilities": .integer(1 << 9)])
    let pins = try #require(app.bench.board.peripherals as? Pins)
    #expect(
      [app("gpio_write", 3, 1), app("gpio_configure", 8, 2), app("gpio_configure", 3, 66), app("gpio_write", 3, 1)] == [
        -22, -22, 0, 0,
      ])
    #expect(pins.levels[3] == false && pins.modes[3] == .output && app("gpio_read", 3) == 1)
    #expect([other("gpio_configure", 3, 1), other("gpio_read", 3), other("gpio_configure", 4, 2)] == [-16, -16, -1])
    #expect(app("pwm_set", 1, 50, 100) == 0 && pins.pulses[1] == [50, 65535])
    #expect(
      [app("adc_read_mv", 0), app("adc_read", 1), app("sensor_read", 13), app("sensor_read", 1)] == [
        3300, -19, 21500, .min,
      ])
    app.bench.perform(.controlApp, ["name": "one", "action": "stop"])
    #expect(pins.modes[3] == .input && pins.pulses[1] == [0, 0] && other("gpio_configure", 3, 1) == 0)
  }

  @Test func clocksLogsDigestsAndHeap() throws {
    let app = try Puppet()
    #expect(
      [app("timer_create"), app("timer_start", 0), app("rtc_set_unix_time", 1000), app("rtc_set_alarm", 1002)] == [
        0, 0, 0, 0,
      ])
    #expect((0..<60).count { _ in app("printf_native", "a\u{1B}b") == 0 } == 50)
    app.bench.board.now += 2000
    #expect(
      [app("timer_stop", 0), app("timer_elapsed", 0), app("rtc_alarm_fired"), app("rtc_alarm_fired")] == [
        0, 2000, 1, 0,
      ])
    app("puts", "again")
    #expect(
      app.bench.board.console.contains("puppet: a?b\n") && app.bench.board.console.contains("10 lines were dropped"))
    // RFC 4231, test case 2.
    #expect(app("crypto_hmac_sha256", "Jefe", 4, "what do ya want for nothing?", 28, output) == 0)
    #expect(Hex.encode(app.bytes(8)) == "5bdcc146bf60754e")
    let (first, second) = (app("strdup", "kept"), app("malloc", 8))
    let moved = app("realloc", .number(first), 70000)
    #expect([first, second, moved] == [65536, 65544, 65552] && app("strcmp", .number(moved), "kept") == 0)
    for block in [second, moved] { app("free", .number(block)) }
    #expect([app("calloc", 3, 65536), app("malloc", 1), app("calloc", 65536, 65536)] == [65536, 0, 0])
  }
}
