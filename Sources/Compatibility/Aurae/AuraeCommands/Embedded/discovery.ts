// deno-fmt-ignore-file
// Written by scripts/generate from proto/aurae/discovery/v0/discovery.proto; do not edit.

import { ServiceClient } from "./calls.ts";
import { type Message, MessageType } from "./messages.ts";

export const protobufPackage = "aurae.discovery.v0";

export const DiscoverRequest: MessageType = new MessageType(() => ({}));

export const DiscoverResponse: MessageType = new MessageType(() => ({
  healthy: [1, "bool"],
  version: [2, "string"],
}));

export class DiscoveryServiceClient extends ServiceClient {
  protected readonly service = "aurae.discovery.v0.DiscoveryService";
  discover(request: Message = {}): Promise<Message> {
    return this.unary("Discover", DiscoverRequest, DiscoverResponse, request);
  }
}
