// deno-fmt-ignore-file
// Written by scripts/generate from proto/aurae/cells/v0/cells.proto; do not edit.

import { ServiceClient } from "./calls.ts";
import { type Message, MessageType } from "./messages.ts";

export const protobufPackage = "aurae.cells.v0";

export const CellServiceUpdateRequest: MessageType = new MessageType(() => ({
  cell: [1, Cell],
  frozen: [2, "bool", "optional"],
}));

export const CellServiceUpdateResponse: MessageType = new MessageType(() => ({}));

export const CellServiceInspectRequest: MessageType = new MessageType(() => ({
  cellName: [1, "string", "optional"],
}));

export const CellServiceInspectResponse: MessageType = new MessageType(() => ({
  executables: [1, ExecutableStatus, "repeated"],
}));

export const ExecutableStatus: MessageType = new MessageType(() => ({
  name: [1, "string"],
  description: [2, "string"],
  pid: [3, "int32"],
  nodePid: [4, "int32"],
  exit: [5, ExitStatus],
}));

export const ExitStatus: MessageType = new MessageType(() => ({
  reason: [1, "string"],
  code: [2, "int32", "optional"],
  signal: [3, "int32", "optional"],
  message: [4, "string"],
}));

export const CellServiceAllocateRequest: MessageType = new MessageType(() => ({
  cell: [1, Cell],
}));

export const CellServiceAllocateResponse: MessageType = new MessageType(() => ({
  cellName: [1, "string"],
  cgroupV2: [2, "bool"],
}));

export const CellServiceFreeRequest: MessageType = new MessageType(() => ({
  cellName: [1, "string"],
}));

export const CellServiceFreeResponse: MessageType = new MessageType(() => ({}));

export const CellServiceStartRequest: MessageType = new MessageType(() => ({
  cellName: [1, "string", "optional"],
  executable: [2, Executable],
  uid: [3, "uint32", "optional"],
  gid: [4, "uint32", "optional"],
}));

export const CellServiceStartResponse: MessageType = new MessageType(() => ({
  pid: [1, "int32"],
  uid: [2, "uint32"],
  gid: [3, "uint32"],
  nodePid: [100, "int32"],
}));

export const CellServiceStopRequest: MessageType = new MessageType(() => ({
  cellName: [1, "string", "optional"],
  executableName: [2, "string"],
  gracePeriodMs: [100, "uint32", "optional"],
}));

export const CellServiceStopResponse: MessageType = new MessageType(() => ({
  exit: [100, ExitStatus],
}));

export const CellServiceListRequest: MessageType = new MessageType(() => ({}));

export const CellServiceListResponse: MessageType = new MessageType(() => ({
  cells: [1, CellGraphNode, "repeated"],
}));

export const CellGraphNode: MessageType = new MessageType(() => ({
  cell: [1, Cell],
  children: [2, CellGraphNode, "repeated"],
}));

export const Cell: MessageType = new MessageType(() => ({
  name: [1, "string"],
  cpu: [2, CpuController],
  cpuset: [3, CpusetController],
  memory: [4, MemoryController],
  isolateProcess: [10, "bool"],
  isolateNetwork: [11, "bool"],
}));

export const Executable: MessageType = new MessageType(() => ({
  name: [1, "string"],
  command: [2, "string"],
  description: [4, "string"],
}));

export const CpuController: MessageType = new MessageType(() => ({
  weight: [1, "uint64", "optional"],
  max: [2, "int64", "optional"],
  period: [3, "uint64", "optional"],
}));

export const CpusetController: MessageType = new MessageType(() => ({
  cpus: [1, "string", "optional"],
  mems: [2, "string", "optional"],
}));

export const MemoryController: MessageType = new MessageType(() => ({
  min: [1, "int64", "optional"],
  low: [2, "int64", "optional"],
  high: [3, "int64", "optional"],
  max: [4, "int64", "optional"],
}));

export class CellServiceClient extends ServiceClient {
  protected readonly service = "aurae.cells.v0.CellService";
  allocate(request: Message = {}): Promise<Message> {
    return this.unary("Allocate", CellServiceAllocateRequest, CellServiceAllocateResponse, request);
  }
  free(request: Message = {}): Promise<Message> {
    return this.unary("Free", CellServiceFreeRequest, CellServiceFreeResponse, request);
  }
  start(request: Message = {}): Promise<Message> {
    return this.unary("Start", CellServiceStartRequest, CellServiceStartResponse, request);
  }
  stop(request: Message = {}): Promise<Message> {
    return this.unary("Stop", CellServiceStopRequest, CellServiceStopResponse, request);
  }
  list(request: Message = {}): Promise<Message> {
    return this.unary("List", CellServiceListRequest, CellServiceListResponse, request);
  }
  update(request: Message = {}): Promise<Message> {
    return this.unary("Update", CellServiceUpdateRequest, CellServiceUpdateResponse, request);
  }
  inspect(request: Message = {}): Promise<Message> {
    return this.unary("Inspect", CellServiceInspectRequest, CellServiceInspectResponse, request);
  }
}
