// deno-fmt-ignore-file
// Written by scripts/generate from proto/aurae/vms/v0/vms.proto; do not edit.

import { ServiceClient } from "./calls.ts";
import { type Message, MessageType } from "./messages.ts";

export const protobufPackage = "aurae.vms.v0";

export const VirtualMachine: MessageType = new MessageType(() => ({
  id: [1, "string"],
  memSizeMb: [2, "uint32"],
  vcpuCount: [3, "uint32"],
  kernelImgPath: [4, "string"],
  kernelArgs: [5, "string", "repeated"],
  rootDrive: [6, RootDrive],
  driveMounts: [7, DriveMount, "repeated"],
  auraedAddress: [8, "string"],
  initrdPath: [100, "string"],
}));

export const RootDrive: MessageType = new MessageType(() => ({
  imagePath: [1, "string"],
  readOnly: [2, "bool"],
}));

export const DriveMount: MessageType = new MessageType(() => ({
  imagePath: [1, "string"],
  vmPath: [2, "string"],
  fsType: [3, "string"],
  readOnly: [4, "bool"],
}));

export const VirtualMachineSummary: MessageType = new MessageType(() => ({
  id: [1, "string"],
  status: [2, "string"],
  memSizeMb: [3, "uint32"],
  vcpuCount: [4, "uint32"],
  kernelImgPath: [5, "string"],
  rootDirPath: [6, "string"],
  auraedAddress: [7, "string"],
}));

export const VmServiceAllocateRequest: MessageType = new MessageType(() => ({
  machine: [1, VirtualMachine],
}));

export const VmServiceAllocateResponse: MessageType = new MessageType(() => ({
  vmId: [1, "string"],
}));

export const VmServiceFreeRequest: MessageType = new MessageType(() => ({
  vmId: [1, "string"],
}));

export const VmServiceFreeResponse: MessageType = new MessageType(() => ({}));

export const VmServiceStartRequest: MessageType = new MessageType(() => ({
  vmId: [1, "string"],
}));

export const VmServiceStartResponse: MessageType = new MessageType(() => ({
  auraedAddress: [1, "string"],
}));

export const VmServiceStopRequest: MessageType = new MessageType(() => ({
  vmId: [1, "string"],
}));

export const VmServiceStopResponse: MessageType = new MessageType(() => ({}));

export const VmServiceListRequest: MessageType = new MessageType(() => ({}));

export const VmServiceListResponse: MessageType = new MessageType(() => ({
  machines: [1, VirtualMachineSummary, "repeated"],
}));

export class VmServiceClient extends ServiceClient {
  protected readonly service = "aurae.vms.v0.VmService";
  allocate(request: Message = {}): Promise<Message> {
    return this.unary("Allocate", VmServiceAllocateRequest, VmServiceAllocateResponse, request);
  }
  free(request: Message = {}): Promise<Message> {
    return this.unary("Free", VmServiceFreeRequest, VmServiceFreeResponse, request);
  }
  start(request: Message = {}): Promise<Message> {
    return this.unary("Start", VmServiceStartRequest, VmServiceStartResponse, request);
  }
  stop(request: Message = {}): Promise<Message> {
    return this.unary("Stop", VmServiceStopRequest, VmServiceStopResponse, request);
  }
  list(request: Message = {}): Promise<Message> {
    return this.unary("List", VmServiceListRequest, VmServiceListResponse, request);
  }
}
