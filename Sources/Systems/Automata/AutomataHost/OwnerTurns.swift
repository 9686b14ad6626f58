import Async

/// Fair scheduling between owners (start-time fair queueing: Goyal, Vin and Cheng, 1996). The time of a thread is
/// shared equally among the owners with due automata, however many automata each has: an owner that needs little is
/// served immediately, and one that needs much gets what the others leave.
struct OwnerTurns {
  private struct Owner {
    var name: String
    var automata = 0
    /// Due slots, in order; those before `first` have been served.
    var waiting: [Int] = []
    var first = 0
    /// When its latest turn ended, in virtual time.
    var finish: Int64 = 0
  }

  private var owners: [Owner] = []
  private var places: [String: Int] = [:]
  private var free: [Int] = []
  /// Owners with due slots, by the virtual start time of their next turn.
  private var queue = Heap<Int64>()
  /// Virtual time in nanoseconds: the start of the latest turn.
  private var time: Int64 = 0

  var isEmpty: Bool { queue.count == 0 }

  /// Registers another automaton of an owner.
  ///
  /// - Returns: the owner's index, for the other calls.
  mutating func join(_ name: String) -> Int {
    if let place = places[name] {
      owners[place].automata += 1
      return place
    }
    let place = free.popLast() ?? owners.count
    if place == owners.count { owners.append(Owner(name: name)) } else { owners[place] = Owner(name: name) }
    owners[place].automata = 1
    places[name] = place
    return place
  }

  mutating func leave(_ place: Int) {
    assert(owners[place].automata > 0, "an owner leaves only as often as it has joined")
    owners[place].automata -= 1
    guard owners[place].automata == 0 else { return }
    places[owners[place].name] = nil
    owners[place] = Owner(name: "")
    queue.set(place, nil)
    free.append(place)
  }

  mutating func add(_ slot: Int, of place: Int) {
    assert(owners[place].automata > 0, "only an owner that has joined can wait")
    owners[place].waiting.append(slot)
    if owners[place].waiting.count == 1 { queue.set(place, max(time, owners[place].finish)) }
  }

  /// Whether an owner has recently exceeded its share.
  func isAhead(_ place: Int) -> Bool { owners[place].finish > time }

  /// Removes and returns the slot whose turn it is.
  mutating func next() -> Int? {
    guard let (begin, place) = queue.firstEntry else { return nil }
    assert(owners[place].first < owners[place].waiting.count, "an owner is queued only while it has due slots")
    time = max(time, begin)
    let slot = owners[place].waiting[owners[place].first]
    owners[place].first += 1
    if owners[place].first == owners[place].waiting.count {
      owners[place].waiting.removeAll(keepingCapacity: owners[place].waiting.count <= 64)
      owners[place].first = 0
      queue.set(place, nil)
    } else if owners[place].first >= 64, owners[place].first * 2 > owners[place].waiting.count {
      owners[place].waiting.removeFirst(owners[place].first)
      owners[place].first = 0
    }
    return slot
  }

  /// Charges an owner for CPU time, in nanoseconds.
  mutating func charge(_ place: Int, _ nanoseconds: Int64) {
    assert(owners[place].automata > 0 && nanoseconds >= 0)
    owners[place].finish = max(time, owners[place].finish) + nanoseconds
    if !owners[place].waiting.isEmpty { queue.set(place, owners[place].finish) }
  }
}
