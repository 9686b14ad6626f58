import Testing

@testable import DeviceWiFi

struct ATParserTests {
  private func messages(_ text: String) -> [ATMessage] {
    var parser = ATParser()
    return text.utf8.compactMap { parser.receive($0) }
  }

  @Test func dataIsNotTakenForMessages() {
    let data = "\r\nready\r\n>OK:,"
    let sender = Endpoint(address: 0xC0A8_0102, port: 53)
    let datagram = "\r\n+IPD,3,14,\"192.168.1.2\",53:\(data)\r\n"
    #expect(messages(datagram + "0,CLOSED\r\n") == [.received(id: 3, from: sender, Array(data.utf8)), .closed(id: 0)])
    #expect(messages("+CIPRECVDATA:14,\"192.168.1.2\",53,\(data)\r\nOK\r\n") == [.read(Array(data.utf8)), .ok])
  }

  @Test func theColonsOfAnIPv6AddressDoNotEndAHeader() {
    let sender = Endpoint(address: 0, port: 53)
    #expect(messages("+IPD,0,2,\"FE80::1\",53:OK\r\n") == [.received(id: 0, from: sender, Array("OK".utf8))])
  }

  @Test func responsesAndReports() {
    #expect(messages("\r\nOK\r\n\r\n>\r\nRecv 4 bytes\r\n\r\nSEND OK\r\n") == [.ok, .prompt, .sendOK])
    #expect(messages("ERR CODE:0x010b0000\r\nbusy p...\r\n+IPD,1,5760\r\n") == [.busy, .readable(id: 1)])
    #expect(messages("+CWJAP:2\r\n\r\nERROR\r\n") == [.joinFailed(code: 2), .error])
    #expect(messages("+CWJAP:\"a\",\"b\",1,-2\",\"02:00:00:00:00:01\",6,-71,0,1,3,0,1\r\n") == [.signal(-71)])
    #expect(messages("AT version:4.1.1.0(ca41ec4 - ESP32C3)\r\n") == [.version(major: 4, minor: 1)])
    #expect(messages("AT+CWJAP=\"Garden\",\"password\"\r\n") == [.echo])
  }

  @Test func whatIsOutOfRangeIsDropped() {
    let long = String(repeating: "x", count: 1000)
    #expect(messages("5,CONNECT\r\n+IPD,7,1\r\n+CIPDOMAIN:\"1.2.3.256\"\r\nbusy \(long)\r\nOK\r\n") == [.ok])
  }
}
