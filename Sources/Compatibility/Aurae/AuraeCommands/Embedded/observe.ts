// deno-fmt-ignore-file
// Written by scripts/generate from proto/aurae/observe/v0/observe.proto; do not edit.

import { ServiceClient } from "./calls.ts";
import { enumFromJSON, enumToJSON, type Message, MessageType } from "./messages.ts";

export const protobufPackage = "aurae.observe.v0";

export enum LogChannelType {
  LOG_CHANNEL_TYPE_UNSPECIFIED = 0,
  LOG_CHANNEL_TYPE_STDOUT = 1,
  LOG_CHANNEL_TYPE_STDERR = 2,
  UNRECOGNIZED = -1,
}
export const logChannelTypeFromJSON = (value: unknown): LogChannelType => enumFromJSON(LogChannelType, value);
export const logChannelTypeToJSON = (value: LogChannelType): string => enumToJSON(LogChannelType, value);

export enum WorkloadType {
  WORKLOAD_TYPE_UNSPECIFIED = 0,
  WORKLOAD_TYPE_CELL = 1,
  WORKLOAD_TYPE_POD_SANDBOX = 2,
  WORKLOAD_TYPE_VM = 3,
  UNRECOGNIZED = -1,
}
export const workloadTypeFromJSON = (value: unknown): WorkloadType => enumFromJSON(WorkloadType, value);
export const workloadTypeToJSON = (value: WorkloadType): string => enumToJSON(WorkloadType, value);

export const GetAuraeDaemonLogStreamRequest: MessageType = new MessageType(() => ({}));

export const GetAuraeDaemonLogStreamResponse: MessageType = new MessageType(() => ({
  item: [1, LogItem],
}));

export const GetSubProcessStreamRequest: MessageType = new MessageType(() => ({
  channelType: [1, LogChannelType],
  processId: [2, "int32"],
  cellName: [100, "string", "optional"],
}));

export const GetSubProcessStreamResponse: MessageType = new MessageType(() => ({
  item: [1, LogItem],
}));

export const GetPosixSignalsStreamRequest: MessageType = new MessageType(() => ({
  workload: [1, Workload],
}));

export const GetPosixSignalsStreamResponse: MessageType = new MessageType(() => ({
  signal: [1, Signal],
}));

export const LogItem: MessageType = new MessageType(() => ({
  channel: [1, "string"],
  line: [2, "string"],
  timestamp: [3, "int64"],
  timestampMs: [100, "int64"],
}));

export const Workload: MessageType = new MessageType(() => ({
  workloadType: [1, WorkloadType],
  id: [2, "string"],
}));

export const Signal: MessageType = new MessageType(() => ({
  signal: [1, "int32"],
  processId: [2, "int32"],
}));

export class ObserveServiceClient extends ServiceClient {
  protected readonly service = "aurae.observe.v0.ObserveService";
  getAuraeDaemonLogStream(request: Message = {}): Promise<AsyncIterable<Message>> {
    return this.stream("GetAuraeDaemonLogStream", GetAuraeDaemonLogStreamRequest, GetAuraeDaemonLogStreamResponse, request);
  }
  getSubProcessStream(request: Message = {}): Promise<AsyncIterable<Message>> {
    return this.stream("GetSubProcessStream", GetSubProcessStreamRequest, GetSubProcessStreamResponse, request);
  }
  getPosixSignalsStream(request: Message = {}): Promise<AsyncIterable<Message>> {
    return this.stream("GetPosixSignalsStream", GetPosixSignalsStreamRequest, GetPosixSignalsStreamResponse, request);
  }
}
