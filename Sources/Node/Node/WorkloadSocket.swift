/// Where a workload finds the SPIFFE Workload API.
public enum WorkloadSocket {
  /// This directory is mounted instead of the socket, so that the daemon can replace the socket when it restarts.
  public static let directory = "/run/spiffe"
  public static let fileName = "workload.sock"
  public static let path = directory + "/" + fileName
  /// The environment variable in which SPIFFE's libraries look for ``address``.
  public static let variable = "SPIFFE_ENDPOINT_SOCKET"
  public static let address = "unix://" + path
}

extension CellConfiguration {
  /// Gives the cell the Workload API whose socket is in that directory of the node. Call it after setting `defaults`.
  public mutating func addWorkloadSocket(in directory: String) {
    workloadSocketDirectory = directory
    defaults.environment[WorkloadSocket.variable] = WorkloadSocket.address
  }
}
