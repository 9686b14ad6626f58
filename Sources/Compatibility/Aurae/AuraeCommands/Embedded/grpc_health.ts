// deno-fmt-ignore-file
// Written by scripts/generate from proto/grpc/health/v1/health.proto; do not edit.

import { ServiceClient } from "./calls.ts";
import { enumFromJSON, enumToJSON, type Message, MessageType } from "./messages.ts";

export const protobufPackage = "grpc.health.v1";

export const HealthCheckRequest: MessageType = new MessageType(() => ({
  service: [1, "string"],
}));

export const HealthCheckResponse: MessageType = new MessageType(() => ({
  status: [1, HealthCheckResponse_ServingStatus],
}));

export enum HealthCheckResponse_ServingStatus {
  UNKNOWN = 0,
  SERVING = 1,
  NOT_SERVING = 2,
  SERVICE_UNKNOWN = 3,
  UNRECOGNIZED = -1,
}
export const healthCheckResponse_ServingStatusFromJSON = (value: unknown): HealthCheckResponse_ServingStatus => enumFromJSON(HealthCheckResponse_ServingStatus, value);
export const healthCheckResponse_ServingStatusToJSON = (value: HealthCheckResponse_ServingStatus): string => enumToJSON(HealthCheckResponse_ServingStatus, value);

export const HealthListRequest: MessageType = new MessageType(() => ({}));

export const HealthListResponse: MessageType = new MessageType(() => ({
  statuses: [1, HealthCheckResponse, "map"],
}));

export class HealthClient extends ServiceClient {
  protected readonly service = "grpc.health.v1.Health";
  check(request: Message = {}): Promise<Message> {
    return this.unary("Check", HealthCheckRequest, HealthCheckResponse, request);
  }
  watch(request: Message = {}): Promise<AsyncIterable<Message>> {
    return this.stream("Watch", HealthCheckRequest, HealthCheckResponse, request);
  }
  list(request: Message = {}): Promise<Message> {
    return this.unary("List", HealthListRequest, HealthListResponse, request);
  }
}
