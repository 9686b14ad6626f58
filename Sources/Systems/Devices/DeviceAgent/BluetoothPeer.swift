import DeviceRadios
import Net

/// A connection to the Bluetooth services of a board. It ends the previous one.
final class BluetoothPeer: ConnectionHandler {
  private let board: LinuxBoard

  init(_ board: LinuxBoard) { self.board = board }

  func connected(_ connection: Connection) {
    guard board.device != nil else { return connection.close() }
    board.bluetoothPeer.take()?.close()
    board.bluetoothPeer = connection
    board.bluetooth?.connect(stream: { _ = connection.write($0) })
    board.advance()
  }

  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    guard board.bluetoothPeer === connection, board.device != nil else { return }
    board.bluetooth?.receive(stream: Array(bytes))
    board.advance()
  }

  func closed(_ reason: CloseReason, on connection: Connection) {
    guard board.bluetoothPeer === connection else { return }
    board.bluetoothPeer = nil
    board.bluetooth?.disconnect()
  }
}
