import Model
import Synchronization

/// Divides the streams of each link, so that the public cannot take those of users, nor users those of the daemons.
final class StreamSeats: Sendable {
  enum Use: String {
    case requests
    case routes = "connections of routes"
    case visitors = "requests to ports of agents"

    fileprivate var countMax: Int { StreamTable.countMax / 8 * (self == .visitors ? 1 : 3) }
  }

  /// Taken until it is released.
  final class Seat: Sendable {
    private let leave: @Sendable () -> Void

    fileprivate init(leave: @escaping @Sendable () -> Void) { self.leave = leave }

    deinit { leave() }
  }

  private let taken = Mutex<[String: [Use: Int]]>([:])

  func take(_ use: Use, to peer: Peer) throws(APIError) -> Seat {
    let seat = Seat { [self] in taken.withLock { $0[peer.title]?[use]? -= 1 } }
    let count = taken.withLock { taken in
      taken[peer.title, default: [:]][use, default: 0] += 1
      return taken[peer.title]?[use] ?? 0
    }
    guard count <= use.countMax else {
      throw APIError(.unavailable, "\(use.countMax) \(use.rawValue) are open to \(peer.title)", retryAfterSeconds: 1)
    }
    return seat
  }
}
