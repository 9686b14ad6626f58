"""Types of the API. Written by scripts/generate from schemas/; do not edit."""
# fmt: off
# ruff: noqa
# mypy: disable-error-code=performance-limit
import builtins
from typing import Any, Literal, TypeAlias, overload

from typing_extensions import Required, TypedDict

from .connection import Body, Headers
from .resource import DeclaredMetadata, Resource, ResourceOf, ResourceWith, Untyped

AgentSpecFrom = TypedDict("AgentSpecFrom", {"agent": Required[str], "checkpoint": str}, total=False)
AgentSpecModel = TypedDict("AgentSpecModel", {"provider": Required[Literal["scripted", "openai", "anthropic"]], "name": str, "url": str, "instructions": str, "maxTokens": int, "context": str | int, "options": dict[str, Any], "private": bool, "secret": str, "key": str, "header": str}, total=False)
AgentSpecToolsServersItemSecretsValue = TypedDict("AgentSpecToolsServersItemSecretsValue", {"secret": Required[str], "key": str}, total=False)
AgentSpecToolsServersItemEgressItem = TypedDict("AgentSpecToolsServersItemEgressItem", {"host": Required[str], "private": bool, "secret": str, "key": str, "header": str, "user": str, "prefix": str}, total=False)
AgentSpecToolsServersItem = TypedDict("AgentSpecToolsServersItem", {"name": Required[str], "enabled": list[str], "timeout": str | float, "image": str, "command": list[str], "environment": dict[str, str], "secrets": dict[str, AgentSpecToolsServersItemSecretsValue], "egress": list[AgentSpecToolsServersItemEgressItem], "memory": str | int, "cpu": str | float, "url": str, "headers": dict[str, str], "private": bool, "secret": str, "key": str, "header": str, "prefix": str}, total=False)
AgentSpecTools = TypedDict("AgentSpecTools", {"enabled": list[Literal["fs.ls", "fs.read", "fs.write", "fs.edit", "search.code", "workspace.snapshot", "workspace.restore", "cmd.run", "http.request"]], "commands": list[str], "timeout": str | float, "maxCalls": int, "automata": list[str], "apps": list[str], "servers": list[AgentSpecToolsServersItem]}, total=False)
AgentSpecE2bNetwork = TypedDict("AgentSpecE2bNetwork", {"allowPublicTraffic": bool, "maskRequestHost": str, "allowOut": list[str], "denyOut": list[str]}, total=False)
AgentSpecE2b = TypedDict("AgentSpecE2b", {"template": Required[str], "metadata": dict[str, str], "timeout": int, "startedAt": str, "endsAt": str, "onTimeout": Literal["deleted", "hibernated", "stopped"], "autoResume": bool, "internet": bool, "network": AgentSpecE2bNetwork, "request": str}, total=False)
AgentSpecE2bTemplate = TypedDict("AgentSpecE2bTemplate", {"name": Required[str]}, total=False)
AgentSpec = TypedDict("AgentSpec", {"isolation": Literal["auto", "machine", "cell"], "image": str, "from": AgentSpecFrom, "memory": str | int, "cpu": str | float, "disk": str | int, "state": Literal["running", "hibernated", "stopped"], "sleepAfter": str | float, "restartedAt": str, "model": AgentSpecModel, "tools": AgentSpecTools, "egress": list[AgentSpecToolsServersItemEgressItem], "speaks": Literal["text", "json", "acp", "websocket"], "permissions": Literal["allow", "ask"], "permissionTimeout": str | float, "command": list[str], "environment": dict[str, str], "e2b": AgentSpecE2b, "e2bTemplate": AgentSpecE2bTemplate, "displayName": str, "runtimeVersion": str}, total=False)
AlertSpecWatch = TypedDict("AlertSpecWatch", {"kinds": list[str], "names": list[str], "selector": str}, total=False)
AlertSpecWhenRestarts = TypedDict("AlertSpecWhenRestarts", {"count": int, "within": str | float}, total=False)
AlertSpecWhenPhase = TypedDict("AlertSpecWhenPhase", {"in": Required[list[str]], "for": str | float}, total=False)
AlertSpecWhen = TypedDict("AlertSpecWhen", {"notReady": str | float, "failed": bool, "restarts": AlertSpecWhenRestarts, "outOfMemory": bool, "rolledBack": bool, "phase": AlertSpecWhenPhase}, total=False)
AlertSpecWebhookUrl = TypedDict("AlertSpecWebhookUrl", {"secret": Required[str], "key": Required[str]}, total=False)
AlertSpecWebhook = TypedDict("AlertSpecWebhook", {"url": Required[str | AlertSpecWebhookUrl], "token": AlertSpecWebhookUrl, "format": Literal["alertmanager", "text"], "authority": str, "private": bool}, total=False)
AlertSpecMail = TypedDict("AlertSpecMail", {"server": Required[str], "from": Required[str], "to": Required[str | list[str]], "tls": Literal["starttls", "implicit", "none"], "username": str, "password": AlertSpecWebhookUrl, "authority": str, "private": bool}, total=False)
AlertSpec = TypedDict("AlertSpec", {"watch": AlertSpecWatch, "when": AlertSpecWhen, "groupWait": str | float, "repeat": str | float, "webhook": AlertSpecWebhook, "mail": AlertSpecMail}, total=False)
AppSpecSource = TypedDict("AppSpecSource", {"artifact": str, "data": str, "file": str}, total=False)
AppSpecDevice = TypedDict("AppSpecDevice", {"name": str, "label": str}, total=False)
AppSpecQuotas = TypedDict("AppSpecQuotas", {"memory": str | int, "storage": str | int, "cpu": str | float, "handles": int, "executionTimeout": str | float, "logLines": int, "network": str | int, "fuel": int}, total=False)
AppSpecRestart = TypedDict("AppSpecRestart", {"policy": Literal["never", "onFailure"], "maxRetries": int, "delay": str | float}, total=False)
AppSpecNetwork = TypedDict("AppSpecNetwork", {"allowLocal": bool}, total=False)
AppSpecTrust = TypedDict("AppSpecTrust", {"unsigned": Literal["allow", "refuse"]}, total=False)
AppSpec = TypedDict("AppSpec", {"source": Required[AppSpecSource], "manifest": dict[str, Any], "node": Literal["local"], "device": AppSpecDevice, "capabilities": list[str], "quotas": AppSpecQuotas, "restart": AppSpecRestart, "autostart": bool, "priority": int, "arguments": list[str], "environment": dict[str, str], "network": AppSpecNetwork, "trust": AppSpecTrust}, total=False)
AutomatonSpecBudget = TypedDict("AutomatonSpecBudget", {"instructions": int, "memory": str | int}, total=False)
AutomatonSpecErrorPolicy = TypedDict("AutomatonSpecErrorPolicy", {"action": Required[Literal["continue", "faultState", "stop"]], "state": str}, total=False)
AutomatonSpecRestart = TypedDict("AutomatonSpecRestart", {"policy": Literal["never", "onFailure"], "backoffMin": str | float, "backoffMax": str | float, "resetAfter": str | float, "limit": int}, total=False)
AutomatonSpecTrace = TypedDict("AutomatonSpecTrace", {"enabled": bool, "maxSize": str | int, "maxFiles": int}, total=False)
AutomatonSpecConnectionsItem = TypedDict("AutomatonSpecConnectionsItem", {"from": Required[str], "to": Required[str], "transform": Literal["none", "negate", "invert", "double", "half", "to_string", "scale", "offset"], "amount": float, "delayed": bool}, total=False)
AutomatonSpec = TypedDict("AutomatonSpec", {"source": Required[str | dict[str, Any]], "onChange": Literal["keep", "restart", "reset"], "lockstep": bool, "inputs": dict[str, bool | float | str], "semantics": Literal["strict", "compat"], "tick": str | float, "seed": int, "node": Literal["local"], "device": AppSpecDevice, "suspended": bool, "budget": AutomatonSpecBudget, "errorPolicy": AutomatonSpecErrorPolicy, "restart": AutomatonSpecRestart, "trace": AutomatonSpecTrace, "connections": list[AutomatonSpecConnectionsItem]}, total=False)
BackupSpecKeep = TypedDict("BackupSpecKeep", {"last": int, "hourly": int, "daily": int, "weekly": int, "monthly": int, "yearly": int}, total=False)
BackupSpecHooksItem = TypedDict("BackupSpecHooksItem", {"in": Required[str], "owner": str, "before": list[str], "after": list[str], "timeout": str | float}, total=False)
BackupSpec = TypedDict("BackupSpec", {"repository": Required[str], "secret": Required[str], "options": list[str], "schedule": str, "timeZone": str, "keep": BackupSpecKeep, "verifyPercent": int, "pauseLimit": str | float, "lateAfter": str | float, "hooks": list[BackupSpecHooksItem]}, total=False)
CellSpecLimitsIoItem = TypedDict("CellSpecLimitsIoItem", {"device": Required[str], "readBytes": str | int, "writeBytes": str | int, "reads": int, "writes": int}, total=False)
CellSpecLimits = TypedDict("CellSpecLimits", {"cpu": str | float, "cpuQuota": int, "cpuPeriod": int, "cpuWeight": int, "cpus": str, "memoryNodes": str, "memory": str | int, "memoryHigh": str | int, "memoryLow": str | int, "memoryMin": str | int, "swap": str | int, "hugePages": dict[str, str | int], "ioWeight": int, "io": list[CellSpecLimitsIoItem], "processes": int}, total=False)
CellSpecNamespaces = TypedDict("CellSpecNamespaces", {"mount": bool, "pid": bool, "network": bool, "ipc": bool, "uts": bool, "cgroup": bool, "user": bool}, total=False)
CellSpecRoot = TypedDict("CellSpecRoot", {"path": str, "image": str, "pull": Literal["missing", "always", "never"], "mode": Literal["readOnly", "overlay", "readWrite"]}, total=False)
CellSpecMountsItem = TypedDict("CellSpecMountsItem", {"source": Required[str], "target": Required[str], "mode": Literal["readOnly", "readWrite"], "keepOwners": bool}, total=False)
CellSpecMountsItemFields = TypedDict("CellSpecMountsItemFields", {"volume": Required[str], "target": Required[str], "mode": Literal["readOnly", "readWrite"], "subPath": str, "copy": bool}, total=False)
CellSpecMountsItemFieldsFields = TypedDict("CellSpecMountsItemFieldsFields", {"secret": Required[str], "target": Required[str], "key": str, "permissions": str, "user": int, "group": int}, total=False)
CellSpecMountsItemFieldsFieldsFields = TypedDict("CellSpecMountsItemFieldsFieldsFields", {"config": Required[str], "target": Required[str], "key": str, "permissions": str, "user": int, "group": int}, total=False)
CellSpecMountsItemFieldsFieldsFieldsFields = TypedDict("CellSpecMountsItemFieldsFieldsFieldsFields", {"emptyDir": Required[str], "target": Required[str], "mode": Literal["readOnly", "readWrite"]}, total=False)
CellSpecMountsItemFieldsFieldsFieldsFieldsFields = TypedDict("CellSpecMountsItemFieldsFieldsFieldsFieldsFields", {"tmpfs": Required[str | int], "target": Required[str]}, total=False)
CellSpecDevicesItem = TypedDict("CellSpecDevicesItem", {"source": Required[str], "target": str}, total=False)
CellSpecEmptyDirsItem = TypedDict("CellSpecEmptyDirsItem", {"name": Required[str], "medium": Literal["disk", "memory"], "size": str | int}, total=False)
CellSpecServicesItemCheck = TypedDict("CellSpecServicesItemCheck", {"http": str, "grpc": str, "exec": list[str], "port": int, "interval": str | float, "timeout": str | float, "failures": int}, total=False)
CellSpecServicesItem = TypedDict("CellSpecServicesItem", {"name": Required[str], "port": Required[int], "protocol": Literal["tcp", "udp"], "check": CellSpecServicesItemCheck}, total=False)
CellSpecPortsItem = TypedDict("CellSpecPortsItem", {"protocol": Literal["tcp", "udp", "http"], "clientAddress": Literal["hidden", "keep", "proxyProtocol"], "loopback": bool, "direct": bool, "port": Required[int], "hostPort": Required[int], "hostAddress": str}, total=False)
CellSpecNetworkOthersItem = TypedDict("CellSpecNetworkOthersItem", {"name": Required[str], "aliases": list[str], "address": str, "address6": str}, total=False)
CellSpecNetworkBandwidth = TypedDict("CellSpecNetworkBandwidth", {"ingress": str | int, "egress": str | int}, total=False)
CellSpecNetworkEgressItem = TypedDict("CellSpecNetworkEgressItem", {"to": Required[str], "ports": list[int | str], "protocol": Literal["tcp", "udp"]}, total=False)
CellSpecNetwork = TypedDict("CellSpecNetwork", {"name": str, "aliases": list[str], "address": str, "address6": str, "others": list[CellSpecNetworkOthersItem], "hosts": dict[str, str], "bandwidth": CellSpecNetworkBandwidth, "egress": Literal["none", "all"] | list[CellSpecNetworkEgressItem]}, total=False)
CellSpec = TypedDict("CellSpec", {"limits": CellSpecLimits, "namespaces": CellSpecNamespaces, "root": CellSpecRoot, "mounts": list[CellSpecMountsItem | CellSpecMountsItemFields | CellSpecMountsItemFieldsFields | CellSpecMountsItemFieldsFieldsFields | CellSpecMountsItemFieldsFieldsFieldsFields | CellSpecMountsItemFieldsFieldsFieldsFieldsFields], "hostname": str, "domainname": str, "sysctls": dict[str, str], "devices": list[CellSpecDevicesItem], "daemon": bool, "replica": bool, "pod": bool, "initContainers": list[str], "containers": list[str], "emptyDirs": list[CellSpecEmptyDirsItem], "shmSize": str | int, "autoRemove": bool, "services": list[CellSpecServicesItem], "ports": list[CellSpecPortsItem], "network": CellSpecNetwork, "isolation": Literal["namespaces", "machine"], "stopped": bool, "paused": bool}, total=False)
ConfigSpec = TypedDict("ConfigSpec", {"data": dict[str, str], "binary": dict[str, str]}, total=False)
DeviceSpecMaintenanceWindowsItem = TypedDict("DeviceSpecMaintenanceWindowsItem", {"days": list[Literal["mon", "tue", "wed", "thu", "fri", "sat", "sun"]], "start": Required[str], "duration": Required[str | float]}, total=False)
DeviceSpecMaintenance = TypedDict("DeviceSpecMaintenance", {"timeZone": str, "windows": Required[list[DeviceSpecMaintenanceWindowsItem]]}, total=False)
DeviceSpec = TypedDict("DeviceSpec", {"profile": Literal["desktop_v1", "esp32_lua_v1", "esp32_ir_v1", "mcxn947_lua_v1", "avr_uno_v1"], "settings": dict[str, str], "maintenance": DeviceSpecMaintenance, "keyLifetime": str | float, "disabled": bool}, total=False)
FirmwareSpecSource = TypedDict("FirmwareSpecSource", {"artifact": str, "file": str}, total=False)
FirmwareSpec = TypedDict("FirmwareSpec", {"source": Required[FirmwareSpecSource], "fileName": str, "version": str}, total=False)
InitiativeSpecTasksItemDeleteItem = TypedDict("InitiativeSpecTasksItemDeleteItem", {"kind": Required[str], "name": Required[str]}, total=False)
InitiativeSpecTasksItem = TypedDict("InitiativeSpecTasksItem", {"name": Required[str], "apply": list[dict[str, Any]], "delete": list[InitiativeSpecTasksItemDeleteItem], "expect": dict[str, str], "member": str, "until": Literal["stored", "ready", "completed"], "timeout": str | float}, total=False)
InitiativeSpecMember = TypedDict("InitiativeSpecMember", {"name": Required[str], "action": Required[Literal["add", "remove", "change", "rotate"]], "stake": int, "capacity": int, "address": str, "invitation": str, "forced": bool}, total=False)
InitiativeSpecVotersItem = TypedDict("InitiativeSpecVotersItem", {"name": Required[str], "stake": int, "key": str}, total=False)
InitiativeSpecValidatorsItem = TypedDict("InitiativeSpecValidatorsItem", {"name": Required[str], "key": str, "automaton": str, "app": str, "agent": str, "instructions": str, "member": str}, total=False)
InitiativeSpecAccess = TypedDict("InitiativeSpecAccess", {"account": Required[str], "kind": Required[str], "name": Required[str], "uid": str, "member": Required[str]}, total=False)
InitiativeSpec = TypedDict("InitiativeSpec", {"title": Required[str], "description": str, "category": str, "amount": int, "data": dict[str, Any], "tasks": list[InitiativeSpecTasksItem], "onFailure": list[InitiativeSpecTasksItem], "member": InitiativeSpecMember, "voters": list[InitiativeSpecVotersItem], "validators": list[InitiativeSpecValidatorsItem], "rules": dict[str, Any], "access": InitiativeSpecAccess}, total=False)
JobSpecEnvironmentValue = TypedDict("JobSpecEnvironmentValue", {"config": Required[str], "key": Required[str]}, total=False)
JobSpecLimitsUlimitsValue = TypedDict("JobSpecLimitsUlimitsValue", {"soft": Required[int], "hard": Required[int]}, total=False)
JobSpecLimits = TypedDict("JobSpecLimits", {"cpu": str | float, "cpuWeight": int, "memory": str | int, "swap": str | int, "processes": int, "openFiles": int, "fileSize": str | int, "coreSize": str | int, "ulimits": dict[str, JobSpecLimitsUlimitsValue]}, total=False)
JobSpecStop = TypedDict("JobSpecStop", {"signal": str, "gracePeriod": str | float, "drainPeriod": str | float}, total=False)
JobSpecLog = TypedDict("JobSpecLog", {"maxSize": str | int, "maxFiles": int}, total=False)
JobSpec = TypedDict("JobSpec", {"schedule": str, "timeZone": str, "catchUp": bool | str | float, "overlap": Literal["skip", "queue", "replace"], "suspend": bool, "retries": int, "backoffMin": str | float, "backoffMax": str | float, "timeout": str | float, "deadline": str | float, "history": int, "command": list[str], "args": list[str], "environment": dict[str, str | AlertSpecWebhookUrl | JobSpecEnvironmentValue], "directory": str, "user": int | str, "group": int, "supplementaryGroups": list[int], "stdin": str, "tty": bool, "limits": JobSpecLimits, "capabilities": list[str], "seccomp": Literal["default", "unconfined"], "stop": JobSpecStop, "log": JobSpecLog}, total=False)
MachineSnapshotSpec = TypedDict("MachineSnapshotSpec", {"machine": Required[str]}, total=False)
MachineSpecKernel = TypedDict("MachineSpecKernel", {"path": Required[str], "initrd": str, "args": list[str]}, total=False)
MachineSpecProcess = TypedDict("MachineSpecProcess", {"command": list[str], "args": list[str], "environment": dict[str, str], "directory": str, "user": int | str, "tty": bool}, total=False)
MachineSpecStop = TypedDict("MachineSpecStop", {"gracePeriod": str | float}, total=False)
MachineSpecDisksItem = TypedDict("MachineSpecDisksItem", {"source": Required[str], "target": str, "format": Literal["ext4", "xfs", "vfat"], "mode": Literal["readOnly", "readWrite"]}, total=False)
MachineSpecPortsItem = TypedDict("MachineSpecPortsItem", {"protocol": Literal["tcp", "udp"], "port": Required[int], "loopback": bool, "hostPort": Required[int], "hostAddress": str}, total=False)
MachineSpecNetwork = TypedDict("MachineSpecNetwork", {"name": str, "aliases": list[str], "address": str, "address6": str, "hosts": dict[str, str], "bandwidth": CellSpecNetworkBandwidth, "egress": Literal["none", "all"] | list[CellSpecNetworkEgressItem]}, total=False)
MachineSpec = TypedDict("MachineSpec", {"image": str, "pull": Literal["missing", "always", "never"], "from": str, "kernel": MachineSpecKernel, "memory": str | int, "cpus": int, "disk": str | int, "driver": Literal["qemu", "firecracker", "cloud-hypervisor"], "state": Literal["running", "paused", "hibernated", "stopped"], "process": MachineSpecProcess, "stop": MachineSpecStop, "autoRemove": bool, "mounts": list[CellSpecMountsItem | CellSpecMountsItemFieldsFieldsFieldsFieldsFields], "disks": list[MachineSpecDisksItem], "ports": list[MachineSpecPortsItem], "network": MachineSpecNetwork}, total=False)
NetworkSpecPolicyRulesItemFrom = TypedDict("NetworkSpecPolicyRulesItemFrom", {"owner": str, "network": str, "names": list[str], "labels": dict[str, str]}, total=False)
NetworkSpecPolicyRulesItemTo = TypedDict("NetworkSpecPolicyRulesItemTo", {"names": list[str], "labels": dict[str, str]}, total=False)
NetworkSpecPolicyRulesItem = TypedDict("NetworkSpecPolicyRulesItem", {"action": Literal["allow", "deny"], "from": NetworkSpecPolicyRulesItemFrom, "to": NetworkSpecPolicyRulesItemTo, "ports": list[int | str], "protocol": Literal["tcp", "udp"]}, total=False)
NetworkSpecPolicy = TypedDict("NetworkSpecPolicy", {"default": Literal["allow", "deny"], "rules": list[NetworkSpecPolicyRulesItem]}, total=False)
NetworkSpec = TypedDict("NetworkSpec", {"range": str, "ipv6": bool, "range6": str, "internal": bool, "bandwidth": CellSpecNetworkBandwidth, "policy": NetworkSpecPolicy}, total=False)
NodeSpecTaintsItem = TypedDict("NodeSpecTaintsItem", {"key": Required[str], "value": str, "effect": Literal["preferNoSchedule", "noSchedule", "noExecute"]}, total=False)
NodeSpecCapacity = TypedDict("NodeSpecCapacity", {"cpu": str | float, "memory": str | int, "workloads": int}, total=False)
NodeSpec = TypedDict("NodeSpec", {"cordoned": bool, "drain": bool, "taints": list[NodeSpecTaintsItem], "capacity": NodeSpecCapacity}, total=False)
ProcessSpecRestart = TypedDict("ProcessSpecRestart", {"policy": Literal["always", "onFailure", "never"], "backoffMin": str | float, "backoffMax": str | float, "resetAfter": str | float, "limit": int}, total=False)
ProcessSpecReload = TypedDict("ProcessSpecReload", {"signal": str}, total=False)
ProcessSpecProbesStartup = TypedDict("ProcessSpecProbesStartup", {"http": str, "tcp": int, "grpc": str, "exec": list[str], "port": int, "interval": str | float, "timeout": str | float, "failures": int}, total=False)
ProcessSpecProbes = TypedDict("ProcessSpecProbes", {"startup": ProcessSpecProbesStartup, "holdClients": bool, "readiness": ProcessSpecProbesStartup, "liveness": ProcessSpecProbesStartup}, total=False)
ProcessSpec = TypedDict("ProcessSpec", {"command": list[str], "args": list[str], "environment": dict[str, str | AlertSpecWebhookUrl | JobSpecEnvironmentValue], "directory": str, "user": int | str, "group": int, "supplementaryGroups": list[int], "stdin": str, "tty": bool, "keepDescendants": bool, "limits": JobSpecLimits, "capabilities": list[str], "seccomp": Literal["default", "unconfined"], "restart": ProcessSpecRestart, "stop": JobSpecStop, "stopped": bool, "reload": ProcessSpecReload, "onChange": Literal["ignore", "reload", "restart"], "probes": ProcessSpecProbes, "log": JobSpecLog}, total=False)
RolloutSpec = TypedDict("RolloutSpec", {"firmware": Required[str], "artifact": str, "device": AppSpecDevice, "stages": list[str | int], "maxFailures": str | int, "deadline": str | float, "soak": str | float, "concurrency": int, "paused": bool, "aborted": bool}, total=False)
RouteSpecPathsItem = TypedDict("RouteSpecPathsItem", {"path": str, "match": Literal["prefix", "exact"], "strip": bool, "pod": str, "deployment": str, "cell": str, "port": Required[int]}, total=False)
RouteSpecTlsFiles = TypedDict("RouteSpecTlsFiles", {"certificate": Required[str], "key": Required[str]}, total=False)
RouteSpecTls = TypedDict("RouteSpecTls", {"issuer": Literal["node", "acme"], "secret": str, "files": RouteSpecTlsFiles, "redirect": bool}, total=False)
RouteSpec = TypedDict("RouteSpec", {"host": Required[str], "paths": Required[list[RouteSpecPathsItem]], "tls": RouteSpecTls, "timeout": str | float, "idleTimeout": str | float}, total=False)
SecretSpec = TypedDict("SecretSpec", {"data": dict[str, str], "binary": dict[str, str], "registry": str}, total=False)
SwarmSpecMembersItem = TypedDict("SwarmSpecMembersItem", {"name": Required[str], "stake": int, "capacity": int, "listen": str, "address": str}, total=False)
SwarmSpecVotersItem = TypedDict("SwarmSpecVotersItem", {"name": Required[str], "stake": int, "key": Required[str]}, total=False)
SwarmSpecValidation = TypedDict("SwarmSpecValidation", {"assigned": int, "needed": int, "period": str | float}, total=False)
SwarmSpecVoting = TypedDict("SwarmSpecVoting", {"tally": Literal["pbft", "stake_weighted", "hybrid"], "threshold": float | str, "participation": float | str, "quadratic": bool, "mode": Literal["exact", "legacy"], "period": str | float}, total=False)
SwarmSpecExecution = TypedDict("SwarmSpecExecution", {"lease": str | float, "attempts": int}, total=False)
SwarmSpecStake = TypedDict("SwarmSpecStake", {"deposit": int, "penalty": int, "allowDominant": bool}, total=False)
SwarmSpecSourcesItem = TypedDict("SwarmSpecSourcesItem", {"name": Required[str], "url": Required[str], "category": str, "every": str | float, "proposeFrom": int}, total=False)
SwarmSpec = TypedDict("SwarmSpec", {"stopped": bool, "members": list[SwarmSpecMembersItem], "voters": list[SwarmSpecVotersItem], "validators": list[InitiativeSpecValidatorsItem], "validation": SwarmSpecValidation, "voting": SwarmSpecVoting, "execution": SwarmSpecExecution, "stake": SwarmSpecStake, "network": Literal["lan", "wan"], "sources": list[SwarmSpecSourcesItem], "joined": str}, total=False)
VolumeSpec = TypedDict("VolumeSpec", {"size": str | int, "shared": bool}, total=False)
WireSpecFromMqttHomeAssistant = TypedDict("WireSpecFromMqttHomeAssistant", {"name": str, "id": str, "prefix": str, "deviceClass": str, "unit": str, "min": float, "max": float, "step": float}, total=False)
WireSpecFromMqtt = TypedDict("WireSpecFromMqtt", {"broker": Required[str], "topic": Required[str], "secret": str, "qos": int, "retain": bool, "homeAssistant": WireSpecFromMqttHomeAssistant}, total=False)
WireSpecFromHttp = TypedDict("WireSpecFromHttp", {"url": Required[str], "method": Literal["GET", "POST"], "headers": dict[str, str], "secret": str}, total=False)
WireSpecFromModbus = TypedDict("WireSpecFromModbus", {"host": Required[str], "port": int, "unit": int, "table": Required[Literal["coil", "discreteInput", "holdingRegister", "inputRegister"]], "address": Required[int], "type": Literal["uint16", "int16", "uint32", "int32", "float32"], "wordOrder": Literal["highFirst", "lowFirst"]}, total=False)
WireSpecFromApp = TypedDict("WireSpecFromApp", {"name": Required[str], "topic": str, "command": str}, total=False)
WireSpecFromProcess = TypedDict("WireSpecFromProcess", {"name": Required[str], "prefix": str}, total=False)
WireSpecFromWebhook = TypedDict("WireSpecFromWebhook", {"secret": str}, total=False)
WireSpecFrom = TypedDict("WireSpecFrom", {"automaton": str, "mqtt": WireSpecFromMqtt, "http": WireSpecFromHttp, "modbus": WireSpecFromModbus, "app": WireSpecFromApp, "process": WireSpecFromProcess, "webhook": WireSpecFromWebhook}, total=False)
WireSpecToMqttHomeAssistant = TypedDict("WireSpecToMqttHomeAssistant", {"name": str, "id": str, "prefix": str, "deviceClass": str, "unit": str, "stateClass": Literal["measurement", "total", "total_increasing"]}, total=False)
WireSpecToMqtt = TypedDict("WireSpecToMqtt", {"broker": Required[str], "topic": Required[str], "secret": str, "qos": int, "retain": bool, "homeAssistant": WireSpecToMqttHomeAssistant}, total=False)
WireSpecToHttp = TypedDict("WireSpecToHttp", {"url": Required[str], "method": Literal["GET", "POST", "PUT", "PATCH"], "headers": dict[str, str], "secret": str}, total=False)
WireSpecToModbus = TypedDict("WireSpecToModbus", {"host": Required[str], "port": int, "unit": int, "table": Required[Literal["coil", "holdingRegister"]], "address": Required[int], "type": Literal["uint16", "int16", "uint32", "int32", "float32"], "wordOrder": Literal["highFirst", "lowFirst"]}, total=False)
WireSpecToProcess = TypedDict("WireSpecToProcess", {"name": Required[str], "command": Required[list[str]]}, total=False)
WireSpecTo = TypedDict("WireSpecTo", {"automaton": str, "mqtt": WireSpecToMqtt, "http": WireSpecToHttp, "modbus": WireSpecToModbus, "app": WireSpecFromApp, "process": WireSpecToProcess}, total=False)
WireSpecWords = TypedDict("WireSpecWords", {"on": Required[str], "off": Required[str]}, total=False)
WireSpec = TypedDict("WireSpec", {"from": Required[WireSpecFrom], "to": Required[WireSpecTo], "field": str, "scale": float, "offset": float, "words": WireSpecWords, "every": str | float, "allowLocal": bool}, total=False)
DeploymentSpecCell = TypedDict("DeploymentSpecCell", {"limits": CellSpecLimits, "namespaces": CellSpecNamespaces, "root": CellSpecRoot, "mounts": list[CellSpecMountsItem | CellSpecMountsItemFields | CellSpecMountsItemFieldsFields | CellSpecMountsItemFieldsFieldsFields | CellSpecMountsItemFieldsFieldsFieldsFields | CellSpecMountsItemFieldsFieldsFieldsFieldsFields], "hostname": str, "domainname": str, "sysctls": dict[str, str], "devices": list[CellSpecDevicesItem], "daemon": bool, "shmSize": str | int, "services": list[CellSpecServicesItem], "ports": list[CellSpecPortsItem], "network": CellSpecNetwork, "isolation": Literal["namespaces", "machine"]}, total=False)
DeploymentSpecProcess = TypedDict("DeploymentSpecProcess", {"command": list[str], "args": list[str], "environment": dict[str, str | AlertSpecWebhookUrl | JobSpecEnvironmentValue], "directory": str, "user": int | str, "group": int, "supplementaryGroups": list[int], "stdin": str, "tty": bool, "keepDescendants": bool, "limits": JobSpecLimits, "capabilities": list[str], "seccomp": Literal["default", "unconfined"], "restart": ProcessSpecRestart, "stop": JobSpecStop, "reload": ProcessSpecReload, "onChange": Literal["ignore", "reload", "restart"], "probes": ProcessSpecProbes, "log": JobSpecLog}, total=False)
DeploymentSpecRollout = TypedDict("DeploymentSpecRollout", {"surge": int, "minReady": str | float, "timeout": str | float, "onFailure": Literal["rollback", "wait"]}, total=False)
DeploymentSpec = TypedDict("DeploymentSpec", {"replicas": int, "stopped": bool, "cell": DeploymentSpecCell, "process": DeploymentSpecProcess, "rollout": DeploymentSpecRollout}, total=False)
PodSpecInitContainersItemRestart = TypedDict("PodSpecInitContainersItemRestart", {"policy": Literal["onFailure", "never"], "backoffMin": str | float, "backoffMax": str | float, "resetAfter": str | float, "limit": int}, total=False)
PodSpecInitContainersItem = TypedDict("PodSpecInitContainersItem", {"name": Required[str], "image": str, "pull": Literal["missing", "always", "never"], "readOnly": bool, "mounts": list[CellSpecMountsItem | CellSpecMountsItemFields | CellSpecMountsItemFieldsFields | CellSpecMountsItemFieldsFieldsFields | CellSpecMountsItemFieldsFieldsFieldsFields | CellSpecMountsItemFieldsFieldsFieldsFieldsFields], "devices": list[CellSpecDevicesItem], "command": list[str], "args": list[str], "environment": dict[str, str | AlertSpecWebhookUrl | JobSpecEnvironmentValue], "directory": str, "user": int | str, "group": int, "supplementaryGroups": list[int], "stdin": str, "tty": bool, "keepDescendants": bool, "limits": JobSpecLimits, "capabilities": list[str], "seccomp": Literal["default", "unconfined"], "restart": PodSpecInitContainersItemRestart, "stop": JobSpecStop, "reload": ProcessSpecReload, "onChange": Literal["ignore", "reload", "restart"], "log": JobSpecLog}, total=False)
PodSpecContainersItem = TypedDict("PodSpecContainersItem", {"name": Required[str], "image": str, "pull": Literal["missing", "always", "never"], "readOnly": bool, "mounts": list[CellSpecMountsItem | CellSpecMountsItemFields | CellSpecMountsItemFieldsFields | CellSpecMountsItemFieldsFieldsFields | CellSpecMountsItemFieldsFieldsFieldsFields | CellSpecMountsItemFieldsFieldsFieldsFieldsFields], "devices": list[CellSpecDevicesItem], "command": list[str], "args": list[str], "environment": dict[str, str | AlertSpecWebhookUrl | JobSpecEnvironmentValue], "directory": str, "user": int | str, "group": int, "supplementaryGroups": list[int], "stdin": str, "tty": bool, "keepDescendants": bool, "limits": JobSpecLimits, "capabilities": list[str], "seccomp": Literal["default", "unconfined"], "restart": ProcessSpecRestart, "stop": JobSpecStop, "reload": ProcessSpecReload, "onChange": Literal["ignore", "reload", "restart"], "probes": ProcessSpecProbes, "log": JobSpecLog}, total=False)
PodSpec = TypedDict("PodSpec", {"initContainers": list[PodSpecInitContainersItem], "containers": Required[list[PodSpecContainersItem]], "namespaces": CellSpecNamespaces, "limits": CellSpecLimits, "emptyDirs": list[CellSpecEmptyDirsItem], "isolation": Literal["namespaces", "machine"], "hostname": str, "domainname": str, "ports": list[CellSpecPortsItem], "network": CellSpecNetwork, "services": list[CellSpecServicesItem], "shmSize": str | int, "sysctls": dict[str, str], "replicas": int, "stopped": bool, "rollout": DeploymentSpecRollout}, total=False)
AgentState: TypeAlias = Literal["provisioning", "running", "idle", "hibernating", "stopping", "stopped", "error"]
AgentSizeFields = TypedDict("AgentSizeFields", {"cpu_millicores": Required[int], "memory_mb": Required[int], "runtime_version": Required[str], "isolation": Literal["container", "micro_v_m", "microvm"] | None}, total=False)
AgentSize: TypeAlias = AgentSizeFields | None
AgentView = TypedDict("AgentView", {"agent_id": Required[str], "name": Required[str], "status": Required[AgentState], "spec": Required[AgentSize], "created_at": Required[str], "updated_at": Required[str], "last_heartbeat_at": str, "error_message": str}, total=False)
SessionView = TypedDict("SessionView", {"session_id": str, "agent_id": str, "status": Literal["active", "closed"], "created_at": str, "closed_at": str}, total=False)
AgentProgress = TypedDict("AgentProgress", {"phase": Required[str], "settled": Required[bool], "message": Required[str], "isolation": str}, total=False)
CheckpointsItemsItem = TypedDict("CheckpointsItemsItem", {"name": str, "takenAt": str}, total=False)
Checkpoints = TypedDict("Checkpoints", {"items": Required[list[CheckpointsItemsItem]]}, total=False)
AgentResourceStatusUsage = TypedDict("AgentResourceStatusUsage", {"memory": Required[int], "cpu": int, "pressure": dict[str, float]}, total=False)
KubernetesPlace = TypedDict("KubernetesPlace", {"pod": str, "container": str, "node": str, "services": list[str], "serving": bool, "claim": str, "uid": str, "run": str, "fingerprint": str, "earlierRestarts": int, "turn": int, "process": dict[str, Any]}, total=False)
Condition = TypedDict("Condition", {"type": Required[str], "status": Required[Literal["False", "True"]], "reason": Required[str], "message": Required[str], "since": Required[str]}, total=False)
AgentResourceStatusLastFault = TypedDict("AgentResourceStatusLastFault", {"at": Required[str], "message": Required[str]}, total=False)
AgentResourceStatus = TypedDict("AgentResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "id": str, "isolation": Literal["machine", "cell"], "isolationReason": str, "sandbox": str, "controlPlane": str, "lastFault": AgentResourceStatusLastFault, "busy": list[str]}, total=False)
AlertTestItemsItem = TypedDict("AlertTestItemsItem", {"receiver": Required[Literal["webhook", "mail"]], "error": str}, total=False)
AlertTest = TypedDict("AlertTest", {"items": Required[list[AlertTestItemsItem]]}, total=False)
AlertReceiver = TypedDict("AlertReceiver", {"sentAt": str, "error": str, "retryAt": str, "failures": int}, total=False)
AlertResourceStatusProblemsItem = TypedDict("AlertResourceStatusProblemsItem", {"kind": Required[str], "name": Required[str], "rule": Required[Literal["Failed", "NotReady", "Restarts", "OutOfMemory", "RolledBack", "Phase", "DiskPressure", "Test"]], "state": Required[Literal["firing", "resolved"]], "message": Required[str], "since": Required[str], "changedAt": Required[str], "until": str, "told": Required[dict[str, Literal["firing", "resolved"]]]}, total=False)
AlertResourceStatus = TypedDict("AlertResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "firing": int, "problems": list[AlertResourceStatusProblemsItem], "receivers": dict[str, AlertReceiver]}, total=False)
AppCapabilities = TypedDict("AppCapabilities", {"requested": list[str], "granted": Required[list[str]], "denied": Required[list[str]]}, total=False)
AppStateRestart = TypedDict("AppStateRestart", {"policy": Required[str], "maxRetries": Required[int], "delayMilliseconds": Required[int]}, total=False)
AppStatistics = TypedDict("AppStatistics", {"executionMicroseconds": Required[int], "calls": Required[int], "memoryBytes": Required[int], "loadMicroseconds": int, "memoryPeakBytes": int, "storageBytes": int, "handles": int, "denied": int, "rateLimited": int, "droppedMessages": int, "logLines": int, "droppedLogLines": int, "fuelUsed": int}, total=False)
AppState = TypedDict("AppState", {"name": Required[str], "version": str, "device": str, "state": Required[str], "message": str, "sha256": Required[str], "size": int, "signed": bool, "source": str, "autostart": bool, "priority": int, "starts": int, "crashes": int, "crashesInARow": int, "capabilities": Required[AppCapabilities], "restart": AppStateRestart, "commands": list[Any], "previousVersion": str, "onTrial": bool, "statistics": AppStatistics}, total=False)
AppCrash = TypedDict("AppCrash", {"at": Required[str], "kind": Required[str], "reason": Required[str], "version": Required[str], "uptimeMilliseconds": Required[int], "exitCode": int, "backTrace": list[str]}, total=False)
AppCrashList = TypedDict("AppCrashList", {"items": Required[list[AppCrash]]}, total=False)
AppAuditList = TypedDict("AppAuditList", {"items": Required[list[dict[str, Any]]]}, total=False)
AppControl = TypedDict("AppControl", {"action": Required[Literal["start", "stop", "restart", "rollback"]]}, total=False)
AppCommand = TypedDict("AppCommand", {"command": Required[str], "arguments": Any | None, "timeoutSeconds": int | None}, total=False)
AppAnswer = TypedDict("AppAnswer", {"answer": Any, "answerBase64": str}, total=False)
AppButtons = TypedDict("AppButtons", {"held": list[Literal["home", "up", "down", "left", "right", "a", "b", "x", "y"]] | None}, total=False)
AppRights = TypedDict("AppRights", {"grant": list[str] | None, "revoke": list[str] | None}, total=False)
AppArtifact = TypedDict("AppArtifact", {"artifact": Required[str], "size": Required[int]}, total=False)
AppArtifactList = TypedDict("AppArtifactList", {"items": Required[list[AppArtifact]]}, total=False)
AppUploadRequest = TypedDict("AppUploadRequest", {"size": Required[int], "sha256": str | None}, total=False)
AppUpload = TypedDict("AppUpload", {"id": Required[str], "received": Required[int], "size": int, "sha256": str}, total=False)
DeviceInfo = TypedDict("DeviceInfo", {"name": Required[str], "fw_version": Required[str], "chip": Required[str]}, total=False)
DeviceStatus = TypedDict("DeviceStatus", {"storage_free": Required[int], "storage_total": Required[int], "uptime_s": Required[int]}, total=False)
OlderDeviceStatus = TypedDict("OlderDeviceStatus", {"ip": Required[str], "uptime": Required[int], "mem": Required[int]}, total=False)
DeviceTelemetryTemperaturesItem = TypedDict("DeviceTelemetryTemperaturesItem", {"sensor": Required[str], "celsius": Required[float]}, total=False)
DeviceTelemetry = TypedDict("DeviceTelemetry", {"battery_pct": Required[int | None], "battery_mv": Required[int | None], "current_ma": Required[int | None], "charging": Required[bool | None], "load": Required[list[float]], "memory_total": Required[int], "memory_available": Required[int], "uptime_s": Required[int], "temperature_c": Required[float | None], "temperatures": Required[list[DeviceTelemetryTemperaturesItem]]}, total=False)
DeviceSettings = TypedDict("DeviceSettings", {"display_brightness": int | None, "display_timeout_en": bool | None, "display_timeout_s": int | None, "power_dispoff_s": int | None, "power_sleep_s": int | None, "devmode_enabled": bool | None}, total=False)
DeviceSettingsChange = TypedDict("DeviceSettingsChange", {"status": Required[Literal["ok"]], "updated": Required[int]}, total=False)
DevicePower = TypedDict("DevicePower", {"action": Required[Literal["reboot", "sleep", "poweroff"]]}, total=False)
DeviceAppListItem = TypedDict("DeviceAppListItem", {"id": Required[int], "name": Required[str], "version": Required[str], "state": Required[Literal["new", "installed", "running", "stopped", "error", "failed"]], "size": Required[int], "crashes": Required[int]}, total=False)
DeviceAppList: TypeAlias = list[DeviceAppListItem]
OlderDeviceAppListAppsItem = TypedDict("OlderDeviceAppListAppsItem", {"name": Required[str], "state": Required[str]}, total=False)
OlderDeviceAppList = TypedDict("OlderDeviceAppList", {"apps": Required[list[OlderDeviceAppListAppsItem]]}, total=False)
DeviceResult = TypedDict("DeviceResult", {"status": Required[Literal["ok"]], "name": Required[str]}, total=False)
DeviceInstalled = TypedDict("DeviceInstalled", {"status": Required[Literal["ok"]], "name": Required[str], "size": Required[int]}, total=False)
DeviceLogs = TypedDict("DeviceLogs", {"logs": Required[list[str]]}, total=False)
DeviceError = TypedDict("DeviceError", {"error": Required[Any]}, total=False)
AppResourceStatusPlacementsItem = TypedDict("AppResourceStatusPlacementsItem", {"device": Required[str], "phase": Required[str], "updated": Required[bool], "state": str, "message": str}, total=False)
AppResourceStatus = TypedDict("AppResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "version": str, "sha256": str, "signed": bool, "capabilities": AppCapabilities, "restarts": int, "crashes": int, "lastCrash": AppCrash, "startedAt": str, "devices": dict[str, int], "placements": list[AppResourceStatusPlacementsItem]}, total=False)
AutomatonState = TypedDict("AutomatonState", {"name": Required[str], "device": str, "execution": Required[Literal["loaded", "running", "paused", "stopped", "error"]], "state": Required[str], "states": Required[list[str]], "inputs": Required[dict[str, Any]], "outputs": Required[dict[str, Any]], "variables": Required[dict[str, Any]], "ticks": Required[int], "transitions": Required[int], "errors": Required[int], "skippedTicks": int, "latenessMaxMilliseconds": int, "startedAt": str, "clockMilliseconds": int, "resting": bool, "lastError": str, "safe": Literal["asked", "stopped", "error", "silence"], "silent": list[str], "connectionProblems": list[str]}, total=False)
TraceRun = TypedDict("TraceRun", {"run": Required[int], "current": Required[bool], "whole": Required[bool], "files": Required[int], "bytes": Required[int], "writtenAt": Required[str]}, total=False)
TraceRunList = TypedDict("TraceRunList", {"items": Required[list[TraceRun]]}, total=False)
AutomatonValues: TypeAlias = dict[str, Any]
AutomatonControl = TypedDict("AutomatonControl", {"action": Required[Literal["pause", "resume", "step", "stop", "start", "reset", "restart", "force", "raise"]], "count": int, "state": str, "event": str}, total=False)
AutomatonResourceStatusHistory = TypedDict("AutomatonResourceStatusHistory", {"quickEnds": Required[int], "failedAt": str, "fingerprint": str}, total=False)
AutomatonResourceStatus = TypedDict("AutomatonResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "startedAt": str, "state": str, "states": list[str], "outputs": dict[str, Any], "ticks": int, "transitions": int, "errors": int, "lastError": str, "restarts": int, "nextRestartAt": str, "history": AutomatonResourceStatusHistory, "devices": dict[str, int], "placements": list[AppResourceStatusPlacementsItem]}, total=False)
BackupProgress = TypedDict("BackupProgress", {"progress": str, "result": dict[str, Any], "error": dict[str, Any]}, total=False)
BackupRunsItemsItem = TypedDict("BackupRunsItemsItem", {"id": Required[str], "complete": Required[bool], "node": str}, total=False)
BackupRuns = TypedDict("BackupRuns", {"items": Required[list[BackupRunsItemsItem]], "problems": Required[list[str]]}, total=False)
BackupRestore = TypedDict("BackupRestore", {"kind": Required[Literal["Volume", "Machine", "MachineSnapshot", "Agent", "Cell"]], "name": Required[str], "owner": str, "as": str, "from": str, "node": str}, total=False)
BackupRun = TypedDict("BackupRun", {"id": Required[str], "startedAt": Required[str], "finishedAt": Required[str], "addedBytes": Required[int], "pauseMilliseconds": Required[int], "problems": Required[list[str]], "warnings": Required[list[str]]}, total=False)
BackupResourceStatus = TypedDict("BackupResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "lastRun": BackupRun, "lastSuccessAt": str, "nextRunAt": str, "repositories": list[str]}, total=False)
CellResourceStatusProcesses = TypedDict("CellResourceStatusProcesses", {"total": Required[int], "running": Required[int]}, total=False)
PortClaim = TypedDict("PortClaim", {"hostAddress": Required[str], "hostPort": Required[int], "protocol": Literal["tcp", "udp"], "declaredAt": Required[str]}, total=False)
CellResourceStatus = TypedDict("CellResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "readyAt": str, "addresses": list[str], "processes": CellResourceStatusProcesses, "backups": list[str], "layer": str, "ports": list[PortClaim], "restarts": int}, total=False)
ReachedLimit = TypedDict("ReachedLimit", {"kind": Required[str], "field": Required[str], "bytes": int}, total=False)
ProcessExit = TypedDict("ProcessExit", {"reason": Required[Literal["Completed", "Error", "Signaled", "OOMKilled", "Stopped", "Unhealthy", "StartFailed", "Lost"]], "summary": Required[str], "exitCode": int, "signal": str, "limit": ReachedLimit, "pid": int, "startedAt": str, "finishedAt": Required[str], "message": Required[str]}, total=False)
ProcessResourceStatusHistory = TypedDict("ProcessResourceStatusHistory", {"quickEnds": Required[int], "fingerprint": str, "variables": str, "files": str}, total=False)
ProcessResourceStatus = TypedDict("ProcessResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "pid": int, "startedAt": str, "finishedAt": str, "exitCode": int, "signal": str, "limit": ReachedLimit, "droppedOutputBytes": int, "restarts": int, "outOfMemoryKills": int, "nextRestartAt": str, "lastExit": ProcessExit, "history": ProcessResourceStatusHistory}, total=False)
ReplicaCounts = TypedDict("ReplicaCounts", {"wanted": Required[int], "ready": Required[int], "updated": Required[int], "summary": Required[str], "cells": Required[list[str]]}, total=False)
Revision = TypedDict("Revision", {"revision": Required[int], "createdAt": Required[str], "cause": Required[str], "outcome": Required[Literal["RollingOut", "Complete", "RolledBack", "Superseded"]], "version": Required[str], "template": Required[str], "message": str}, total=False)
DeploymentResourceStatus = TypedDict("DeploymentResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "replicas": ReplicaCounts, "revision": int, "restartCount": int, "ports": list[PortClaim], "history": list[Revision], "templates": dict[str, dict[str, Any]]}, total=False)
PodResourceStatusInstancesValueContainersValueLastExit = TypedDict("PodResourceStatusInstancesValueContainersValueLastExit", {"summary": str, "exitCode": int, "finishedAt": str}, total=False)
PodResourceStatusInstancesValueContainersValue = TypedDict("PodResourceStatusInstancesValueContainersValue", {"phase": Required[str], "restarts": Required[int], "message": str, "lastExit": PodResourceStatusInstancesValueContainersValueLastExit}, total=False)
PodResourceStatusInstancesValue = TypedDict("PodResourceStatusInstancesValue", {"ready": Required[bool], "addresses": Required[list[str]], "containers": Required[dict[str, PodResourceStatusInstancesValueContainersValue]]}, total=False)
PodResourceStatus = TypedDict("PodResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "replicas": ReplicaCounts, "revision": int, "restartCount": int, "ports": list[PortClaim], "restarts": int, "addresses": list[str], "instances": dict[str, PodResourceStatusInstancesValue], "history": list[Revision], "templates": dict[str, dict[str, Any]]}, total=False)
NetworkResourceStatusMembersItem = TypedDict("NetworkResourceStatusMembersItem", {"name": Required[str], "address": str, "address6": str}, total=False)
NetworkResourceStatus = TypedDict("NetworkResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "range": str, "gateway": str, "range6": str, "gateway6": str, "memberCount": int, "members": list[NetworkResourceStatusMembersItem]}, total=False)
ProcessEvent = TypedDict("ProcessEvent", {"time": Required[str], "type": Required[str], "cell": str, "process": str, "message": str, "program": str, "pid": int, "cellPid": int, "parent": int, "exitCode": int, "signal": str, "sender": int}, total=False)
ClusterPlace = TypedDict("ClusterPlace", {"clustered": Required[bool], "role": Required[Literal["single", "leader", "follower", "worker"]], "node": str, "leader": str, "connected": bool, "problem": str}, total=False)
JoinTokenRequest = TypedDict("JoinTokenRequest", {"lifetimeSeconds": int | None, "uses": int | None, "labels": dict[str, str] | None, "controlPlane": bool | None}, total=False)
Labels: TypeAlias = dict[str, str]
JoinToken = TypedDict("JoinToken", {"id": Required[str], "token": str, "uses": Required[int], "expiresAt": Required[str], "labels": Required[Labels], "controlPlane": Required[bool], "createdBy": Required[str]}, total=False)
ClusterJoin = TypedDict("ClusterJoin", {"token": Required[str], "name": str | None, "labels": dict[str, str] | None, "through": list[str] | None, "listen": str | None}, total=False)
ClusterChange = TypedDict("ClusterChange", {"node": Required[str], "removed": bool}, total=False)
ClusterRecoveryItemsItem = TypedDict("ClusterRecoveryItemsItem", {"owner": Required[str], "kind": Required[str], "name": Required[str], "node": Required[str], "change": Required[Literal["created", "moved", "replaced"]], "rivals": Required[list[str]], "kept": Required[bool]}, total=False)
ClusterRecovery = TypedDict("ClusterRecovery", {"nodes": Required[list[str]], "items": Required[list[ClusterRecoveryItemsItem]]}, total=False)
NodeAmounts = TypedDict("NodeAmounts", {"cpu": Required[int], "memory": Required[int], "workloads": Required[int]}, total=False)
NodeResourceStatusTaintsItem = TypedDict("NodeResourceStatusTaintsItem", {"key": Required[str], "value": str, "effect": str}, total=False)
NodeResourceStatus = TypedDict("NodeResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "role": Literal["leader", "follower", "worker", "kubernetes"], "connected": bool, "since": str, "version": str, "protocol": int, "address": str, "addresses": list[str], "key": str, "epoch": int, "arrivalRevision": int, "awaitsRecovery": bool, "refusal": str, "diskPressure": str, "capacity": NodeAmounts, "allocated": NodeAmounts, "kinds": list[str], "onlyReplicas": bool, "labels": Labels, "taints": list[NodeResourceStatusTaintsItem]}, total=False)
ConsoleTicket = TypedDict("ConsoleTicket", {"url": Required[str], "expiresAt": Required[str], "notice": str}, total=False)
ConsoleSignIn = TypedDict("ConsoleSignIn", {"ticket": str, "token": str, "code": str, "state": str, "attempt": str}, total=False)
ConsoleSession = TypedDict("ConsoleSession", {"id": Required[str], "user": Required[str], "method": Required[Literal["ticket", "token", "provider"]], "origin": Required[str], "remote": Required[str], "browser": Required[str], "createdAt": Required[str], "usedAt": Required[str], "expiresAt": Required[str], "current": Required[bool]}, total=False)
DeviceSeriesListItemsItem = TypedDict("DeviceSeriesListItemsItem", {"name": Required[str], "automaton": str, "points": Required[list[list[float]]]}, total=False)
DeviceSeriesList = TypedDict("DeviceSeriesList", {"items": Required[list[DeviceSeriesListItemsItem]]}, total=False)
DeviceRecordListItemsItem = TypedDict("DeviceRecordListItemsItem", {"cursor": Required[int], "series": Required[Literal["events", "snapshots"]], "time": Required[str], "source": Required[str], "fields": Required[dict[str, Any]]}, total=False)
DeviceRecordList = TypedDict("DeviceRecordList", {"items": Required[list[DeviceRecordListItemsItem]]}, total=False)
DeviceResourceStatus = TypedDict("DeviceResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "transport": Literal["serial", "udp", "websocket", "mqtt", "tcp", "coap", "ddi"], "address": str, "protocol": int, "attributes": dict[str, Any], "instance": str, "profile": str, "board": str, "firmware": dict[str, Any], "healthy": bool, "problems": list[str], "lastSeen": str, "enrolled": bool, "keyIssuedAt": str}, total=False)
DeviceTokenRequest = TypedDict("DeviceTokenRequest", {"name": str | None, "prefix": str | None, "labels": dict[str, str] | None, "for": str | None | float, "uses": int | None}, total=False)
DeviceToken = TypedDict("DeviceToken", {"id": Required[str], "name": str, "prefix": str, "labels": Labels, "uses": Required[int], "used": Required[int], "createdAt": Required[str], "expiresAt": Required[str]}, total=False)
IssuedDeviceToken = TypedDict("IssuedDeviceToken", {"id": Required[str], "name": str, "prefix": str, "labels": Labels, "uses": Required[int], "used": Required[int], "createdAt": Required[str], "expiresAt": Required[str], "token": Required[str], "servers": Required[dict[str, str]]}, total=False)
DeviceTokenList = TypedDict("DeviceTokenList", {"items": Required[list[DeviceToken]]}, total=False)
DeviceDiscoveriesItemsItem = TypedDict("DeviceDiscoveriesItemsItem", {"transport": Required[str], "address": Required[str], "name": Required[str], "reason": Required[str], "count": Required[int], "lastSeen": Required[str]}, total=False)
DeviceDiscoveriesPortsItem = TypedDict("DeviceDiscoveriesPortsItem", {"path": Required[str], "state": Required[str]}, total=False)
DeviceDiscoveries = TypedDict("DeviceDiscoveries", {"servers": Required[dict[str, str]], "items": Required[list[DeviceDiscoveriesItemsItem]], "ports": Required[list[DeviceDiscoveriesPortsItem]]}, total=False)
DeviceState = TypedDict("DeviceState", {"protocol": Required[int], "transport": Required[str], "address": Required[str], "instance": Required[str], "profile": Required[str], "problems": Required[list[str]], "description": dict[str, Any]}, total=False)
DeviceShellResult = TypedDict("DeviceShellResult", {"output": Required[str], "status": Required[int]}, total=False)
DeviceCommandRequest = TypedDict("DeviceCommandRequest", {"action": Required[Literal["shell", "reboot", "rotateKey", "setTime"]], "line": str | None, "key": str | None, "for": str | None | float, "disruptive": bool | None, "force": bool | None}, total=False)
DeviceCommand = TypedDict("DeviceCommand", {"id": Required[int], "action": Required[str], "line": str, "key": str, "waitsForWindow": bool, "state": Required[Literal["Queued", "Sent", "Done", "Failed", "Expired"]], "createdAt": Required[str], "expiresAt": Required[str], "finishedAt": str, "output": str, "status": int, "message": str}, total=False)
DeviceCommandList = TypedDict("DeviceCommandList", {"items": Required[list[DeviceCommand]]}, total=False)
FirmwareStatus = TypedDict("FirmwareStatus", {"state": Required[Literal["idle"]], "percent": Required[int], "running_version": Required[str]}, total=False)
HostUpdateRequest = TypedDict("HostUpdateRequest", {"url": Required[str]}, total=False)
HostUpdate = TypedDict("HostUpdate", {"state": Required[Literal["idle", "receiving", "validating", "installing", "ready", "onTrial", "confirmed", "rolledBack", "failed"]], "running": Required[str], "release": str, "previous": str, "percent": int, "reason": str, "enabled": Required[bool]}, total=False)
ImageConfigurationHealthCheck = TypedDict("ImageConfigurationHealthCheck", {"test": list[str], "retries": int, "intervalMilliseconds": int, "timeoutMilliseconds": int, "startPeriodMilliseconds": int, "startIntervalMilliseconds": int}, total=False)
ImageConfiguration = TypedDict("ImageConfiguration", {"entrypoint": list[str], "command": list[str], "environment": list[str], "user": str, "directory": str, "ports": list[str], "volumes": list[str], "labels": dict[str, str], "architecture": str, "os": str, "healthCheck": ImageConfigurationHealthCheck | None}, total=False)
Image = TypedDict("Image", {"name": Required[str], "names": Required[list[str]], "digest": Required[str], "owner": Required[str], "size": Required[int], "layers": Required[int], "createdAt": Required[str], "configuration": Required[ImageConfiguration]}, total=False)
ImagePrune = TypedDict("ImagePrune", {"images": Required[int], "layers": Required[int], "bytes": Required[int]}, total=False)
PullProgress = TypedDict("PullProgress", {"layers": Required[int], "layersDone": Required[int], "bytes": Required[int], "bytesTotal": int}, total=False)
JobRun = TypedDict("JobRun", {"number": Required[int], "process": Required[str], "trigger": Required[Literal["apply", "schedule", "manual"]], "attempt": Required[int], "first": Required[int], "firstAt": Required[str], "dueAt": Required[str], "createdAt": Required[str], "phase": Required[Literal["Running", "Completed", "Failed"]], "startedAt": str, "finishedAt": str, "exitCode": int, "reason": str, "message": str, "retryAt": str}, total=False)
JobResourceStatusPosition = TypedDict("JobResourceStatusPosition", {"handledUntil": Required[str], "timing": Required[str], "work": Required[str]}, total=False)
JobResourceStatus = TypedDict("JobResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "nextRunAt": str, "nextRun": str, "lastSuccessAt": str, "completed": int, "failed": int, "skipped": int, "lastRun": JobRun, "runs": list[JobRun], "position": JobResourceStatusPosition}, total=False)
MachineSize = TypedDict("MachineSize", {"at": str, "memory": Required[int], "cpus": Required[int], "devices": str}, total=False)
MachineResourceStatusSaved = TypedDict("MachineResourceStatusSaved", {"bytes": Required[int], "microseconds": Required[int], "onDisk": Required[bool]}, total=False)
MachineResourceStatusProcess = TypedDict("MachineResourceStatusProcess", {"startedAt": Required[str], "finishedAt": str, "message": str, "exitCode": int}, total=False)
MachineResourceStatus = TypedDict("MachineResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "driver": str, "restarts": int, "pid": int, "lastLoss": AgentResourceStatusLastFault, "addresses": list[str], "accelerator": Literal["kvm", "emulation"], "booted": MachineSize, "saved": MachineResourceStatusSaved, "process": MachineResourceStatusProcess, "ports": list[PortClaim]}, total=False)
MachineSnapshotResourceStatusClones = TypedDict("MachineSnapshotResourceStatusClones", {"memory": Required[str], "cpus": Required[int], "booted": Required[MachineSize], "process": dict[str, Any], "mounts": list[dict[str, Any]]}, total=False)
MachineSnapshotResourceStatus = TypedDict("MachineSnapshotResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "spares": int, "version": int, "driver": str, "bytes": int, "memory": int, "cpus": int, "clones": MachineSnapshotResourceStatusClones}, total=False)
Roles: TypeAlias = list[str]
Team: TypeAlias = str
NewUser = TypedDict("NewUser", {"name": Required[str], "roles": Roles, "team": Team}, total=False)
UserTeam = TypedDict("UserTeam", {"team": Team}, total=False)
AccessRule = TypedDict("AccessRule", {"actions": list[Literal["get", "apply", "delete", "logs", "exec", "control", "send"]], "kinds": list[str], "names": list[str], "owners": list[str]}, total=False)
AccessRules: TypeAlias = list[AccessRule]
UserAccess = TypedDict("UserAccess", {"access": Required[AccessRules]}, total=False)
Caller = TypedDict("Caller", {"name": Required[str], "owner": Required[str], "team": Team, "roles": Required[list[str]], "access": Required[AccessRules]}, total=False)
Rights: TypeAlias = dict[str, list[Literal["get", "apply", "delete", "logs", "exec", "control", "send"]]]
AuditPageItemsItem = TypedDict("AuditPageItemsItem", {"time": Required[str], "user": str | None, "owner": str, "requestId": str, "remote": str, "method": str, "path": str, "status": int, "micros": int, "refusal": str, "app": str, "event": str, "detail": str, "lost": int}, total=False)
AuditPage = TypedDict("AuditPage", {"items": Required[list[AuditPageItemsItem]], "continue": str}, total=False)
QuotaChanges: TypeAlias = dict[str, Any]
UserRoles = TypedDict("UserRoles", {"roles": Roles}, total=False)
UserTokensItem = TypedDict("UserTokensItem", {"id": Required[str], "createdAt": Required[str], "expiresAt": Required[str]}, total=False)
User = TypedDict("User", {"name": Required[str], "roles": Required[Roles], "team": Team, "access": AccessRules, "createdAt": Required[str], "tokens": Required[list[UserTokensItem]]}, total=False)
UserList = TypedDict("UserList", {"items": Required[list[User]]}, total=False)
RemovedUser: TypeAlias = AgentSpecE2bTemplate
UserTokenRequest = TypedDict("UserTokenRequest", {"lifetimeSeconds": int}, total=False)
IssuedToken = TypedDict("IssuedToken", {"token": Required[str], "id": Required[str], "expiresAt": Required[str]}, total=False)
RevokedTokens = TypedDict("RevokedTokens", {"revoked": Required[int]}, total=False)
CertificateListItemsItem = TypedDict("CertificateListItemsItem", {"name": Required[str], "serial": Required[str], "createdAt": Required[str], "expiresAt": Required[str]}, total=False)
CertificateList = TypedDict("CertificateList", {"items": Required[list[CertificateListItemsItem]]}, total=False)
CertificateRequest = TypedDict("CertificateRequest", {"name": Required[str], "kind": Literal["client", "node"], "form": Literal["aether", "aurae"], "hosts": list[str], "lifetimeSeconds": int, "request": Required[str]}, total=False)
IssuedCertificate = TypedDict("IssuedCertificate", {"id": Required[str], "name": Required[str], "serial": Required[str], "expiresAt": Required[str], "certificate": Required[str], "authority": Required[str]}, total=False)
CertificateStatus = TypedDict("CertificateStatus", {"serial": Required[str], "revoked": Required[bool], "revokedAt": str}, total=False)
DaemonCertificates = TypedDict("DaemonCertificates", {"trustDomain": Required[str], "certificate": Required[str], "authority": Required[str], "renewalAt": Required[str]}, total=False)
Rotation = TypedDict("Rotation", {"authority": bool}, total=False)
NodePlacement = TypedDict("NodePlacement", {"node": str, "selector": str, "tolerations": list[str], "spreadGroup": str, "spreadBy": str, "onNodeLoss": Literal["move", "wait"], "moveAfter": str}, total=False)
ResourceList = TypedDict("ResourceList", {"items": Required[list[Resource]], "revision": Required[int], "continue": str}, total=False)
ApplyResultsResultsItemChangesItem = TypedDict("ApplyResultsResultsItemChangesItem", {"path": Required[str], "type": Required[Literal["added", "changed", "removed"]], "old": Any, "new": Any}, total=False)
Reference: TypeAlias = InitiativeSpecTasksItemDeleteItem
ApplyResultsResultsItem = TypedDict("ApplyResultsResultsItem", {"action": Required[Literal["created", "updated", "unchanged"]], "notice": str, "planned": Literal["created", "updated", "unchanged"], "changes": list[ApplyResultsResultsItemChangesItem], "restarts": list[Reference], "usedBy": list[Reference], "resource": Required[Resource]}, total=False)
ApplyResultsPrunedItem = TypedDict("ApplyResultsPrunedItem", {"kind": Required[str], "name": Required[str], "uid": str, "action": Required[Literal["pruned", "kept"]], "notice": str, "error": dict[str, Any]}, total=False)
ApplyResults = TypedDict("ApplyResults", {"results": Required[list[ApplyResultsResultsItem]], "pruned": list[ApplyResultsPrunedItem]}, total=False)
WatchEvent = TypedDict("WatchEvent", {"type": Required[Literal["created", "updated", "deleted", "synced", "error"]], "revision": int, "resource": Resource, "error": dict[str, Any]}, total=False)
KindList: TypeAlias = AppAuditList
StatsListItemsItem = TypedDict("StatsListItemsItem", {"kind": Required[str], "name": Required[str], "cpuMillicores": int, "cpuNanoseconds": int, "memoryBytes": int, "memoryLimitBytes": int, "processes": int}, total=False)
StatsList = TypedDict("StatsList", {"items": Required[list[StatsListItemsItem]]}, total=False)
Quota = TypedDict("Quota", {"used": int, "limit": int}, total=False)
Quotas = TypedDict("Quotas", {"owner": Required[str], "quotas": Required[dict[str, Quota]]}, total=False)
OpenConnectionsItemsItem = TypedDict("OpenConnectionsItemsItem", {"id": Required[str], "user": Required[str], "owner": Required[str], "method": Required[str], "path": Required[str], "address": Required[str], "startedAt": Required[str]}, total=False)
OpenConnections = TypedDict("OpenConnections", {"items": Required[list[OpenConnectionsItemsItem]]}, total=False)
EventListItemsItem = TypedDict("EventListItemsItem", {"time": Required[str], "warning": Required[bool], "reason": Required[str], "message": Required[str]}, total=False)
EventList = TypedDict("EventList", {"items": Required[list[EventListItemsItem]]}, total=False)
LogEntry = TypedDict("LogEntry", {"time": Required[str], "stream": Required[Literal["stdout", "stderr"]], "line": Required[str]}, total=False)
VersionFeaturesItem = TypedDict("VersionFeaturesItem", {"name": Required[str], "available": Required[bool], "reason": str | None}, total=False)
Version = TypedDict("Version", {"version": Required[str], "features": Required[list[VersionFeaturesItem]]}, total=False)
TokenRequest = TypedDict("TokenRequest", {"user": Required[str], "roles": list[Literal["admin"]] | None, "lifetimeSeconds": int | None}, total=False)
Token = TypedDict("Token", {"token": Required[str], "expiresAt": Required[str]}, total=False)
ErrorError = TypedDict("ErrorError", {"code": Required[str], "message": Required[str], "field": str, "accepted": str, "retryAfterSeconds": int, "requestId": str}, total=False)
Error = TypedDict("Error", {"error": Required[ErrorError]}, total=False)
ResourceStatus = TypedDict("ResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition]}, total=False)
WorkloadPart = TypedDict("WorkloadPart", {"kind": Required[str], "name": Required[str], "path": Required[str], "route": Required[str]}, total=False)
WorkloadMatch = TypedDict("WorkloadMatch", {"kind": Required[str], "name": Required[str], "several": Required[bool], "parts": Required[list[WorkloadPart]]}, total=False)
WorkloadUsage = TypedDict("WorkloadUsage", {"cpuMillicores": Required[int], "memoryBytes": Required[int], "parts": Required[int], "measured": Required[int]}, total=False)
Placement = TypedDict("Placement", {"device": Required[str], "phase": Required[Literal["Pending", "Waiting", "Running", "Paused", "Stopped", "Failed", "Refused", "Offline"]], "updated": Required[bool], "state": str, "message": str, "kind": Literal["Automaton", "App"], "name": str, "generation": int, "execution": str, "inputs": dict[str, Any], "outputs": dict[str, Any], "variables": dict[str, Any], "version": str}, total=False)
PlacementList = TypedDict("PlacementList", {"items": Required[list[Placement]]}, total=False)
DeviceRewindRequest = TypedDict("DeviceRewindRequest", {"to": Required[str], "automata": list[str] | None, "network": bool | None, "dryRun": bool | None}, total=False)
NetworkRewindRequest = TypedDict("NetworkRewindRequest", {"devices": Required[list[str]], "to": Required[str], "automata": list[str] | None, "network": bool | None, "dryRun": bool | None}, total=False)
RewoundAutomaton = TypedDict("RewoundAutomaton", {"device": Required[str], "automaton": Required[str], "at": Required[str], "cursor": Required[int], "eventsReplayed": Required[int], "state": Required[str], "variables": Required[dict[str, Any]], "fingerprint": Required[str], "inFlight": Required[list[dict[str, Any]]]}, total=False)
Rewind = TypedDict("Rewind", {"to": Required[str], "dryRun": Required[bool], "fingerprint": Required[str], "items": Required[list[RewoundAutomaton]]}, total=False)
ConnectionEnd = TypedDict("ConnectionEnd", {"automaton": Required[str], "output": str, "input": str, "onNode": Required[bool], "devices": Required[list[str]], "deviceCount": Required[int]}, total=False)
DeviceConnectionLatencyMilliseconds = TypedDict("DeviceConnectionLatencyMilliseconds", {"last": Required[float], "average": Required[float], "max": Required[float]}, total=False)
DeviceConnection = TypedDict("DeviceConnection", {"from": Required[ConnectionEnd], "to": Required[ConnectionEnd], "delivered": Required[int], "failed": Required[int], "dropped": Required[int], "lastError": str, "value": Any, "valueAt": str, "latencyMilliseconds": DeviceConnectionLatencyMilliseconds}, total=False)
DeviceConnectionList = TypedDict("DeviceConnectionList", {"items": Required[list[DeviceConnection]]}, total=False)
NetworkEventCause = TypedDict("NetworkEventCause", {"automaton": Required[str], "output": Required[str], "device": str, "cursor": int}, total=False)
NetworkEvent = TypedDict("NetworkEvent", {"cursor": Required[int], "at": Required[str], "device": Required[str], "source": Required[str], "type": str, "from": str, "to": str, "transition": str, "name": str, "value": Any, "message": str, "cause": NetworkEventCause}, total=False)
NetworkDelivery = TypedDict("NetworkDelivery", {"from": Required[NetworkEvent], "to": Required[NetworkEvent], "name": Required[str], "value": Required[Any]}, total=False)
NetworkTimeline = TypedDict("NetworkTimeline", {"devices": Required[list[str]], "items": Required[list[NetworkEvent]], "deliveries": Required[list[NetworkDelivery]]}, total=False)
RolloutDevice = TypedDict("RolloutDevice", {"name": Required[str], "state": Required[Literal["Waiting", "Sending", "Installing", "Soaking", "Updated", "Current", "Skipped", "Reverting", "Reverted", "Stranded"]], "failed": Required[bool], "message": Required[str], "since": Required[str], "stage": int, "from": str, "sent": int, "size": int}, total=False)
RolloutDeviceList = TypedDict("RolloutDeviceList", {"items": Required[list[RolloutDevice]], "total": Required[int]}, total=False)
FirmwareToken = TypedDict("FirmwareToken", {"id": Required[str], "createdAt": Required[str], "device": str, "labels": Labels, "token": str, "url": str}, total=False)
FirmwareResourceStatus = TypedDict("FirmwareResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "version": str, "format": str, "sha256": str, "securityCounter": int, "size": int, "sha1": str, "md5": str}, total=False)
RolloutResourceStatusStagesItem = TypedDict("RolloutResourceStatusStagesItem", {"size": Required[int], "updating": Required[int], "updated": Required[int], "failed": Required[int], "reverted": Required[int]}, total=False)
RolloutResourceStatus = TypedDict("RolloutResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "version": str, "stage": int, "progress": str, "devices": dict[str, int], "stages": list[RolloutResourceStatusStagesItem], "startedAt": str, "finishedAt": str}, total=False)
RouteResourceStatusPathsItem = TypedDict("RouteResourceStatusPathsItem", {"path": Required[str], "target": Required[str], "replicas": Required[int]}, total=False)
RouteResourceStatusCertificate = TypedDict("RouteResourceStatusCertificate", {"source": Required[str], "state": Required[Literal["Pending", "Valid", "Expired", "Failed"]], "issuer": str, "notAfter": str, "renewAt": str, "failures": int, "retryAt": str, "message": str, "authority": str}, total=False)
RouteResourceStatus = TypedDict("RouteResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "url": str, "ready": str, "paths": list[RouteResourceStatusPathsItem], "certificate": RouteResourceStatusCertificate}, total=False)
SecretRotation = TypedDict("SecretRotation", {"sealed": Required[int], "unreadable": Required[int]}, total=False)
SwarmMember = TypedDict("SwarmMember", {"name": Required[str], "id": Required[str], "key": Required[str], "formerKey": str, "address": Required[str], "stake": Required[int], "capacity": Required[int], "invited": bool, "awaitsKey": bool, "local": Required[bool], "mode": Required[str], "weight": Required[int], "height": int, "lag": int, "offences": Required[int], "problem": str}, total=False)
SwarmVoter = TypedDict("SwarmVoter", {"name": Required[str], "key": Required[str], "stake": Required[int], "number": int}, total=False)
SwarmValidator = TypedDict("SwarmValidator", {"name": Required[str], "key": str, "automaton": str, "app": str, "agent": str, "member": str, "instructions": str}, total=False)
SwarmVoting = TypedDict("SwarmVoting", {"tally": Required[Literal["pbft", "stake_weighted", "hybrid"]], "threshold": Required[float | str], "participation": Required[float | str], "quadratic": Required[bool], "mode": Required[str], "period": Required[float | str]}, total=False)
SwarmStateStake = TypedDict("SwarmStateStake", {"deposit": Required[int], "penalty": Required[int], "allowDominant": bool}, total=False)
SwarmConviction = TypedDict("SwarmConviction", {"member": Required[str], "offence": Required[str], "epoch": Required[int], "view": Required[int], "slot": Required[int], "burned": Required[int], "time": Required[str], "proof": str}, total=False)
SwarmState = TypedDict("SwarmState", {"name": Required[str], "id": Required[str], "fingerprint": Required[str], "epoch": Required[int], "view": Required[int], "primary": Required[str], "height": Required[int], "checkpoint": Required[int], "logHash": Required[str], "quorum": Required[bool], "seenBy": Required[str], "mode": Required[str], "members": Required[list[SwarmMember]], "voters": Required[list[SwarmVoter]], "validators": Required[list[SwarmValidator]], "validation": Required[dict[str, Any]], "voting": Required[SwarmVoting], "execution": Required[dict[str, Any]], "stake": Required[SwarmStateStake], "open": Required[int], "totals": Required[dict[str, int]], "evidence": Required[list[SwarmConviction]], "accused": Required[list[str]], "problems": Required[list[str]], "genesis": dict[str, Any]}, total=False)
SwarmList = TypedDict("SwarmList", {"items": Required[list[dict[str, Any]]], "height": Required[int]}, total=False)
VoteCount = TypedDict("VoteCount", {"total": Required[int], "needed": Required[int], "approve": Required[int], "reject": Required[int], "abstain": Required[int]}, total=False)
InitiativeTally = TypedDict("InitiativeTally", {"heads": Required[VoteCount], "stake": Required[VoteCount]}, total=False)
InitiativeDeposit = TypedDict("InitiativeDeposit", {"voter": Required[str], "amount": Required[int]}, total=False)
Ballot = TypedDict("Ballot", {"text": Required[str], "signature": Required[str]}, total=False)
SwarmTask = TypedDict("SwarmTask", {"name": Required[str], "state": Required[Literal["waiting", "running", "done", "failed"]], "until": str, "limit": str, "compensation": Required[bool], "members": Required[list[str]], "message": Required[str], "initiative": int}, total=False)
Initiative = TypedDict("Initiative", {"id": Required[int], "title": Required[str], "phase": Required[Literal["validating", "voting", "approved", "executing", "executed", "failed", "rejected", "expired", "withdrawn"]], "proposer": Required[str], "member": Required[str], "createdAt": Required[str], "deadline": str, "closedAt": str, "message": Required[str], "tally": InitiativeTally, "proposal": Required[str], "swarm": Required[str], "height": Required[int], "deposit": InitiativeDeposit, "validators": Required[list[str]], "attestationsNeeded": Required[int], "attestations": Required[list[Ballot]], "electorate": Required[list[SwarmVoter]], "voting": SwarmVoting, "votes": Required[list[Ballot]], "tasks": Required[list[SwarmTask]]}, total=False)
Receipt = TypedDict("Receipt", {"format": Required[str], "fingerprint": Required[str], "initiative": Required[dict[str, Any]], "proposal": Required[str], "certificate": Required[str]}, total=False)
InitiativeSummary = TypedDict("InitiativeSummary", {"id": Required[int], "title": Required[str], "phase": Required[Literal["validating", "voting", "approved", "executing", "executed", "failed", "rejected", "expired", "withdrawn"]], "proposer": Required[str], "member": Required[str], "createdAt": Required[str], "deadline": str, "closedAt": str, "message": Required[str], "tally": InitiativeTally}, total=False)
SwarmEvent = TypedDict("SwarmEvent", {"number": Required[int], "height": Required[int], "time": Required[str], "kind": Required[str], "initiative": int, "text": Required[str]}, total=False)
SwarmDiscovery = TypedDict("SwarmDiscovery", {"title": Required[str], "url": Required[str], "description": str, "category": Required[str], "score": Required[int], "source": Required[str], "member": str, "createdAt": Required[str], "initiative": int}, total=False)
TrashItemsItem = TypedDict("TrashItemsItem", {"id": Required[str], "kind": Required[str], "name": Required[str], "owner": Required[str], "node": str, "bytes": Required[int], "deletedAt": Required[str], "expiresAt": Required[str]}, total=False)
Trash = TypedDict("Trash", {"items": Required[list[TrashItemsItem]], "unreachable": Required[list[str]]}, total=False)
VolumeResourceStatus = TypedDict("VolumeResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "size": int, "sharedByDefault": bool, "used": int, "free": int, "diskPressure": str, "users": list[str]}, total=False)
WireValue = TypedDict("WireValue", {"value": Required[Any]}, total=False)
WireResourceStatus = TypedDict("WireResourceStatus", {"phase": str, "observedGeneration": int, "reason": str, "message": str, "notice": str, "nextRetryAt": str, "dataOn": str, "usage": AgentResourceStatusUsage, "kubernetes": KubernetesPlace, "conditions": list[Condition], "from": str, "to": str, "values": int, "refused": int, "failures": int, "value": Any, "valueAt": str, "lastRefusal": str, "lastRefusalAt": str}, total=False)
Agent: TypeAlias = ResourceWith[AgentSpec, AgentResourceStatus]
AgentManifest = TypedDict("AgentManifest", {"apiVersion": str, "kind": Required[Literal["Agent"]], "metadata": Required[DeclaredMetadata], "spec": AgentSpec}, total=False)
Alert: TypeAlias = ResourceWith[AlertSpec, AlertResourceStatus]
AlertManifest = TypedDict("AlertManifest", {"apiVersion": str, "kind": Required[Literal["Alert"]], "metadata": Required[DeclaredMetadata], "spec": AlertSpec}, total=False)
App: TypeAlias = ResourceWith[AppSpec, AppResourceStatus]
AppManifest = TypedDict("AppManifest", {"apiVersion": str, "kind": Required[Literal["App"]], "metadata": Required[DeclaredMetadata], "spec": AppSpec}, total=False)
Automaton: TypeAlias = ResourceWith[AutomatonSpec, AutomatonResourceStatus]
AutomatonManifest = TypedDict("AutomatonManifest", {"apiVersion": str, "kind": Required[Literal["Automaton"]], "metadata": Required[DeclaredMetadata], "spec": AutomatonSpec}, total=False)
Backup: TypeAlias = ResourceWith[BackupSpec, BackupResourceStatus]
BackupManifest = TypedDict("BackupManifest", {"apiVersion": str, "kind": Required[Literal["Backup"]], "metadata": Required[DeclaredMetadata], "spec": BackupSpec}, total=False)
Cell: TypeAlias = ResourceWith[CellSpec, CellResourceStatus]
CellManifest = TypedDict("CellManifest", {"apiVersion": str, "kind": Required[Literal["Cell"]], "metadata": Required[DeclaredMetadata], "spec": CellSpec}, total=False)
Config: TypeAlias = ResourceWith[ConfigSpec, ResourceStatus]
ConfigManifest = TypedDict("ConfigManifest", {"apiVersion": str, "kind": Required[Literal["Config"]], "metadata": Required[DeclaredMetadata], "spec": ConfigSpec}, total=False)
Deployment: TypeAlias = ResourceWith[DeploymentSpec, DeploymentResourceStatus]
DeploymentManifest = TypedDict("DeploymentManifest", {"apiVersion": str, "kind": Required[Literal["Deployment"]], "metadata": Required[DeclaredMetadata], "spec": DeploymentSpec}, total=False)
Device: TypeAlias = ResourceWith[DeviceSpec, DeviceResourceStatus]
DeviceManifest = TypedDict("DeviceManifest", {"apiVersion": str, "kind": Required[Literal["Device"]], "metadata": Required[DeclaredMetadata], "spec": DeviceSpec}, total=False)
Firmware: TypeAlias = ResourceWith[FirmwareSpec, FirmwareResourceStatus]
FirmwareManifest = TypedDict("FirmwareManifest", {"apiVersion": str, "kind": Required[Literal["Firmware"]], "metadata": Required[DeclaredMetadata], "spec": FirmwareSpec}, total=False)
Job: TypeAlias = ResourceWith[JobSpec, JobResourceStatus]
JobManifest = TypedDict("JobManifest", {"apiVersion": str, "kind": Required[Literal["Job"]], "metadata": Required[DeclaredMetadata], "spec": JobSpec}, total=False)
MachineSnapshot: TypeAlias = ResourceWith[MachineSnapshotSpec, MachineSnapshotResourceStatus]
MachineSnapshotManifest = TypedDict("MachineSnapshotManifest", {"apiVersion": str, "kind": Required[Literal["MachineSnapshot"]], "metadata": Required[DeclaredMetadata], "spec": MachineSnapshotSpec}, total=False)
Machine: TypeAlias = ResourceWith[MachineSpec, MachineResourceStatus]
MachineManifest = TypedDict("MachineManifest", {"apiVersion": str, "kind": Required[Literal["Machine"]], "metadata": Required[DeclaredMetadata], "spec": MachineSpec}, total=False)
Network: TypeAlias = ResourceWith[NetworkSpec, NetworkResourceStatus]
NetworkManifest = TypedDict("NetworkManifest", {"apiVersion": str, "kind": Required[Literal["Network"]], "metadata": Required[DeclaredMetadata], "spec": NetworkSpec}, total=False)
Node: TypeAlias = ResourceWith[NodeSpec, NodeResourceStatus]
NodeManifest = TypedDict("NodeManifest", {"apiVersion": str, "kind": Required[Literal["Node"]], "metadata": Required[DeclaredMetadata], "spec": NodeSpec}, total=False)
Pod: TypeAlias = ResourceWith[PodSpec, PodResourceStatus]
PodManifest = TypedDict("PodManifest", {"apiVersion": str, "kind": Required[Literal["Pod"]], "metadata": Required[DeclaredMetadata], "spec": PodSpec}, total=False)
Process: TypeAlias = ResourceWith[ProcessSpec, ProcessResourceStatus]
ProcessManifest = TypedDict("ProcessManifest", {"apiVersion": str, "kind": Required[Literal["Process"]], "metadata": Required[DeclaredMetadata], "spec": ProcessSpec}, total=False)
Rollout: TypeAlias = ResourceWith[RolloutSpec, RolloutResourceStatus]
RolloutManifest = TypedDict("RolloutManifest", {"apiVersion": str, "kind": Required[Literal["Rollout"]], "metadata": Required[DeclaredMetadata], "spec": RolloutSpec}, total=False)
Route: TypeAlias = ResourceWith[RouteSpec, RouteResourceStatus]
RouteManifest = TypedDict("RouteManifest", {"apiVersion": str, "kind": Required[Literal["Route"]], "metadata": Required[DeclaredMetadata], "spec": RouteSpec}, total=False)
Secret: TypeAlias = ResourceWith[SecretSpec, ResourceStatus]
SecretManifest = TypedDict("SecretManifest", {"apiVersion": str, "kind": Required[Literal["Secret"]], "metadata": Required[DeclaredMetadata], "spec": SecretSpec}, total=False)
Swarm: TypeAlias = ResourceWith[SwarmSpec, ResourceStatus]
SwarmManifest = TypedDict("SwarmManifest", {"apiVersion": str, "kind": Required[Literal["Swarm"]], "metadata": Required[DeclaredMetadata], "spec": SwarmSpec}, total=False)
Volume: TypeAlias = ResourceWith[VolumeSpec, VolumeResourceStatus]
VolumeManifest = TypedDict("VolumeManifest", {"apiVersion": str, "kind": Required[Literal["Volume"]], "metadata": Required[DeclaredMetadata], "spec": VolumeSpec}, total=False)
Wire: TypeAlias = ResourceWith[WireSpec, WireResourceStatus]
WireManifest = TypedDict("WireManifest", {"apiVersion": str, "kind": Required[Literal["Wire"]], "metadata": Required[DeclaredMetadata], "spec": WireSpec}, total=False)
Manifest: TypeAlias = AgentManifest | AlertManifest | AppManifest | AutomatonManifest | BackupManifest | CellManifest | ConfigManifest | DeploymentManifest | DeviceManifest | FirmwareManifest | JobManifest | MachineSnapshotManifest | MachineManifest | NetworkManifest | NodeManifest | PodManifest | ProcessManifest | RolloutManifest | RouteManifest | SecretManifest | SwarmManifest | VolumeManifest | WireManifest
Manifests: TypeAlias = list[Manifest]
ListAgentsAnswer = TypedDict("ListAgentsAnswer", {"agents": Required[list[AgentView]]}, total=False)
CreateAgentJson = TypedDict("CreateAgentJson", {"name": Required[str], "spec": AgentSize}, total=False)
DeleteAgentQuery = TypedDict("DeleteAgentQuery", {"force": bool}, total=False)
StartAgentAnswer = TypedDict("StartAgentAnswer", {"agent_id": str, "status": AgentState}, total=False)
AgentLogsQuery = TypedDict("AgentLogsQuery", {"tail": int, "since": str, "source": Literal["node", "runtime", "egress", "tools"], "after": int}, total=False)
AgentLogsAnswerLogsItem = TypedDict("AgentLogsAnswerLogsItem", {"seq": int, "timestamp": str, "level": str, "source": str, "message": str}, total=False)
AgentLogsAnswer = TypedDict("AgentLogsAnswer", {"logs": list[AgentLogsAnswerLogsItem]}, total=False)
AgentStatusAnswerResourceUsage = TypedDict("AgentStatusAnswerResourceUsage", {"cpu_percent": float, "memory_mb": int}, total=False)
AgentStatusAnswer = TypedDict("AgentStatusAnswer", {"status": AgentState, "uptime_seconds": int, "active_sessions": int, "last_heartbeat_at": str, "resource_usage": AgentStatusAnswerResourceUsage}, total=False)
CreateSessionAnswer = TypedDict("CreateSessionAnswer", {"session_id": str, "agent_id": str, "ws_url": str, "created_at": str}, total=False)
ListSessionsAnswer = TypedDict("ListSessionsAnswer", {"sessions": list[SessionView]}, total=False)
ControlAgentJson = TypedDict("ControlAgentJson", {"action": Required[Literal["start", "stop", "restart", "hibernate", "wake"]]}, total=False)
AgentUsageAnswer = TypedDict("AgentUsageAnswer", {"cpuMillicores": int, "turns": int, "toolCalls": int, "inputTokens": int, "outputTokens": int, "awakeSeconds": int, "starts": int, "memoryBytes": int, "recordSeq": int, "recordHash": str}, total=False)
ListAgentToolsAnswerItemsItem = TypedDict("ListAgentToolsAnswerItemsItem", {"name": str, "server": str, "description": str, "inputSchema": dict[str, Any]}, total=False)
ListAgentToolsAnswerServersItem = TypedDict("ListAgentToolsAnswerServersItem", {"name": str, "protocolVersion": str, "warnings": list[str], "error": str}, total=False)
ListAgentToolsAnswer = TypedDict("ListAgentToolsAnswer", {"items": list[ListAgentToolsAnswerItemsItem], "servers": list[ListAgentToolsAnswerServersItem]}, total=False)
PromptAgentJson = TypedDict("PromptAgentJson", {"prompt": Required[str], "cancelOnClose": bool | None}, total=False)
PromptAgentAnswer = TypedDict("PromptAgentAnswer", {"answer": str}, total=False)
RollBackAgentJson = TypedDict("RollBackAgentJson", {"checkpoint": str | None}, total=False)
RollBackAgentAnswer = TypedDict("RollBackAgentAnswer", {"checkpoint": str}, total=False)
ListAgentFilesQuery = TypedDict("ListAgentFilesQuery", {"path": str, "workspace": str}, total=False)
ListAgentFilesAnswerItemsItem = TypedDict("ListAgentFilesAnswerItemsItem", {"name": str, "type": str, "size": int, "modified": int}, total=False)
ListAgentFilesAnswer = TypedDict("ListAgentFilesAnswer", {"items": list[ListAgentFilesAnswerItemsItem]}, total=False)
DeclareTaskQuery = TypedDict("DeclareTaskQuery", {"name": str, "seconds": int}, total=False)
ListAgentPortsAnswer = TypedDict("ListAgentPortsAnswer", {"items": list[int]}, total=False)
OpenAgentPortJson = TypedDict("OpenAgentPortJson", {"port": Required[int], "seconds": int | None}, total=False)
OpenAgentPortAnswer = TypedDict("OpenAgentPortAnswer", {"url": str, "expiresAt": str}, total=False)
ControlAlertJson = TypedDict("ControlAlertJson", {"action": Required[Literal["test"]]}, total=False)
AppStateQuery = TypedDict("AppStateQuery", {"device": str}, total=False)
UploadArtifactQuery = TypedDict("UploadArtifactQuery", {"sha256": str}, total=False)
ContinueUploadQuery = TypedDict("ContinueUploadQuery", {"offset": Required[int]}, total=False)
CommitUploadQuery = TypedDict("CommitUploadQuery", {"install": str}, total=False)
AutomatonEventsQuery = TypedDict("AutomatonEventsQuery", {"kinds": str}, total=False)
ControlProcessJson = TypedDict("ControlProcessJson", {"action": Required[Literal["start", "stop", "restart", "reload"]]}, total=False)
WriteCellFilesQuery = TypedDict("WriteCellFilesQuery", {"path": Required[str], "user": str, "name": str, "keepOwners": bool}, total=False)
ListJoinTokensAnswer = TypedDict("ListJoinTokensAnswer", {"items": Required[list[JoinToken]]}, total=False)
LeaveClusterJson = TypedDict("LeaveClusterJson", {"force": bool | None}, total=False)
RecoverWorkersJson = TypedDict("RecoverWorkersJson", {"discard": bool | None, "prefer": list[str] | None, "dryRun": bool | None}, total=False)
IssueConsoleTicketJson = TypedDict("IssueConsoleTicketJson", {"loopback": bool | None}, total=False)
DescribeSignInAnswer = TypedDict("DescribeSignInAnswer", {"provider": str}, total=False)
SignInAnswer = TypedDict("SignInAnswer", {"proof": Required[str], "session": Required[ConsoleSession]}, total=False)
BeginSignInAtProviderAnswer = TypedDict("BeginSignInAtProviderAnswer", {"url": Required[str], "attempt": Required[str]}, total=False)
ListConsoleSessionsAnswer = TypedDict("ListConsoleSessionsAnswer", {"items": Required[list[ConsoleSession]]}, total=False)
EndConsoleSessionAnswer = TypedDict("EndConsoleSessionAnswer", {"id": Required[str]}, total=False)
GetDeviceMetricsQuery = TypedDict("GetDeviceMetricsQuery", {"since": str, "until": str, "limit": int}, total=False)
RunDeviceShellJson = TypedDict("RunDeviceShellJson", {"line": Required[str]}, total=False)
ControlDeviceJson = TypedDict("ControlDeviceJson", {"action": Required[Literal["reboot", "rotateKey", "setTime"]], "force": bool | None}, total=False)
ControlDeviceAnswer = TypedDict("ControlDeviceAnswer", {"action": Required[str]}, total=False)
ServicesQuery = TypedDict("ServicesQuery", {"name": str}, total=False)
ServicesAnswerItemsItem = TypedDict("ServicesAnswerItemsItem", {"name": Required[str], "cell": Required[str], "network": str, "port": Required[int], "protocol": Required[Literal["tcp", "udp"]], "addresses": Required[list[str]], "published": Required[list[str]], "healthy": Required[bool], "since": Required[str], "message": str}, total=False)
ServicesAnswer = TypedDict("ServicesAnswer", {"items": Required[list[ServicesAnswerItemsItem]]}, total=False)
ListImagesAnswer = TypedDict("ListImagesAnswer", {"items": Required[list[Image]]}, total=False)
LoadImageQuery = TypedDict("LoadImageQuery", {"name": str, "file": str, "path": str}, total=False)
DeleteImageQuery = TypedDict("DeleteImageQuery", {"purge": bool}, total=False)
ControlJobJson = TypedDict("ControlJobJson", {"action": Required[Literal["run"]]}, total=False)
ControlMachineJson = TypedDict("ControlMachineJson", {"action": Required[Literal["start", "stop", "restart", "pause", "resume", "hibernate", "wake"]]}, total=False)
SearchAuditQuery = TypedDict("SearchAuditQuery", {"limit": int, "before": str, "user": str, "contains": str, "strangers": bool}, total=False)
ApplyQuery = TypedDict("ApplyQuery", {"set": str, "prune": bool, "withData": bool, "dryRun": bool}, total=False)
ListQuery = TypedDict("ListQuery", {"selector": str, "limit": int, "continue": str}, total=False)
CreateQuery = TypedDict("CreateQuery", {"dryRun": bool}, total=False)
FindWorkloadQuery = TypedDict("FindWorkloadQuery", {"verb": Required[Literal["logs", "exec", "copy", "ports", "start", "stop", "restart", "usage", "events"]], "kind": str}, total=False)
WriteWorkloadFilesQuery = TypedDict("WriteWorkloadFilesQuery", {"container": str, "path": Required[str], "user": str, "name": str, "keepOwners": bool}, total=False)
WorkloadUsageQuery = TypedDict("WorkloadUsageQuery", {"container": str}, total=False)
NetworkTimelineQuery = TypedDict("NetworkTimelineQuery", {"devices": str, "from": str, "through": str, "limit": int}, total=False)
RolloutDevicesQuery = TypedDict("RolloutDevicesQuery", {"state": Literal["Waiting", "Sending", "Installing", "Soaking", "Updated", "Current", "Skipped", "Reverting", "Reverted", "Stranded", "Failed"], "offset": int, "limit": int}, total=False)
ControlRolloutJson = TypedDict("ControlRolloutJson", {"action": Required[Literal["pause", "resume", "abort"]]}, total=False)
ListFirmwareTokensAnswer = TypedDict("ListFirmwareTokensAnswer", {"items": Required[list[FirmwareToken]]}, total=False)
CreateFirmwareTokenJson = TypedDict("CreateFirmwareTokenJson", {"device": str | None, "gateway": bool | None, "labels": dict[str, str] | None}, total=False)
SwarmStateQuery = TypedDict("SwarmStateQuery", {"genesis": bool}, total=False)
ListInitiativesAnswer = TypedDict("ListInitiativesAnswer", {"items": Required[list[InitiativeSummary]], "height": Required[int]}, total=False)
ProposeJson = TypedDict("ProposeJson", {"initiative": Required[Any], "ballot": Ballot}, total=False)
ListTasksAnswer = TypedDict("ListTasksAnswer", {"items": Required[list[SwarmTask]], "height": Required[int]}, total=False)
SwarmAuditQuery = TypedDict("SwarmAuditQuery", {"after": int}, total=False)
SwarmAuditAnswer = TypedDict("SwarmAuditAnswer", {"items": Required[list[SwarmEvent]], "height": Required[int]}, total=False)
JoinSwarmJson = TypedDict("JoinSwarmJson", {"token": Required[str], "listen": str}, total=False)
ControlSwarmJson = TypedDict("ControlSwarmJson", {"action": Required[Literal["suspect", "rejoin"]], "member": str}, total=False)
ListDiscoveriesQuery = TypedDict("ListDiscoveriesQuery", {"limit": int}, total=False)
ListDiscoveriesAnswer = TypedDict("ListDiscoveriesAnswer", {"items": Required[list[SwarmDiscovery]], "height": Required[int]}, total=False)


class Typed(Untyped):
    """The methods of `Untyped`, with the types that each operation and kind has."""

    @overload
    def call(self, operation: Literal["GET /v1/agents"], /, *, headers: Headers = ...) -> ListAgentsAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents"], /, *, json: CreateAgentJson, headers: Headers = ...) -> AgentView: ...
    @overload
    def call(self, operation: Literal["GET /v1/agents/{name}"], /, *, name: str | int, headers: Headers = ...) -> AgentView: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/agents/{name}"], /, *, name: str | int, query: DeleteAgentQuery = ..., headers: Headers = ...) -> None: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents/{name}/start"], /, *, name: str | int, headers: Headers = ...) -> StartAgentAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents/{name}/stop"], /, *, name: str | int, headers: Headers = ...) -> StartAgentAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents/{name}/restart"], /, *, name: str | int, headers: Headers = ...) -> StartAgentAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents/{name}/hibernate"], /, *, name: str | int, headers: Headers = ...) -> StartAgentAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents/{name}/wake"], /, *, name: str | int, headers: Headers = ...) -> StartAgentAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/agents/{name}/logs"], /, *, name: str | int, query: AgentLogsQuery = ..., headers: Headers = ...) -> AgentLogsAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/agents/{name}/status"], /, *, name: str | int, headers: Headers = ...) -> AgentStatusAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents/{name}/sessions"], /, *, name: str | int, headers: Headers = ...) -> CreateSessionAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/agents/{name}/sessions"], /, *, name: str | int, headers: Headers = ...) -> ListSessionsAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/sessions/{session}"], /, *, session: str | int, headers: Headers = ...) -> SessionView: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/sessions/{session}"], /, *, session: str | int, headers: Headers = ...) -> None: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents/{name}/control"], /, *, name: str | int, json: ControlAgentJson, headers: Headers = ...) -> AgentProgress: ...
    @overload
    def call(self, operation: Literal["GET /v1/agents/{name}/state"], /, *, name: str | int, headers: Headers = ...) -> AgentProgress: ...
    @overload
    def call(self, operation: Literal["GET /v1/agents/{name}/usage"], /, *, name: str | int, headers: Headers = ...) -> AgentUsageAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/agents/{name}/tools"], /, *, name: str | int, headers: Headers = ...) -> ListAgentToolsAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/agents/{name}/checkpoints"], /, *, name: str | int, headers: Headers = ...) -> Checkpoints: ...
    @overload
    def call(self, operation: Literal["PUT /v1/agents/{name}/checkpoints/{checkpoint}"], /, *, name: str | int, checkpoint: str | int, headers: Headers = ...) -> Checkpoints: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/agents/{name}/checkpoints/{checkpoint}"], /, *, name: str | int, checkpoint: str | int, headers: Headers = ...) -> Checkpoints: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents/{name}/prompts"], /, *, name: str | int, json: PromptAgentJson, headers: Headers = ...) -> PromptAgentAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents/{name}/rollback"], /, *, name: str | int, json: RollBackAgentJson, headers: Headers = ...) -> RollBackAgentAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/agents/{name}/files"], /, *, name: str | int, query: ListAgentFilesQuery = ..., headers: Headers = ...) -> ListAgentFilesAnswer: ...
    @overload
    def call(self, operation: Literal["PUT /v1/agents/{name}/file"], /, *, name: str | int, query: ListAgentFilesQuery = ..., body: Body = ..., headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/agents/{name}/file"], /, *, name: str | int, query: ListAgentFilesQuery = ..., headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["PUT /v1/agents/{name}/task"], /, *, name: str | int, query: DeclareTaskQuery = ..., headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["GET /v1/agents/{name}/ports"], /, *, name: str | int, headers: Headers = ...) -> ListAgentPortsAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/agents/{name}/ports"], /, *, name: str | int, json: OpenAgentPortJson, headers: Headers = ...) -> OpenAgentPortAnswer: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/agents/{name}/ports"], /, *, name: str | int, headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["POST /v1/alerts/{name}/control"], /, *, name: str | int, json: ControlAlertJson, headers: Headers = ...) -> AlertTest: ...
    @overload
    def call(self, operation: Literal["GET /v1/apps/{name}/state"], /, *, name: str | int, query: AppStateQuery = ..., headers: Headers = ...) -> AppState: ...
    @overload
    def call(self, operation: Literal["GET /v1/apps/{name}/stats"], /, *, name: str | int, headers: Headers = ...) -> AppStatistics: ...
    @overload
    def call(self, operation: Literal["GET /v1/apps/{name}/crashes"], /, *, name: str | int, headers: Headers = ...) -> AppCrashList: ...
    @overload
    def call(self, operation: Literal["GET /v1/apps/{name}/audit"], /, *, name: str | int, headers: Headers = ...) -> AppAuditList: ...
    @overload
    def call(self, operation: Literal["POST /v1/apps/{name}/control"], /, *, name: str | int, query: AppStateQuery = ..., json: AppControl, headers: Headers = ...) -> AppState: ...
    @overload
    def call(self, operation: Literal["POST /v1/apps/{name}/commands"], /, *, name: str | int, query: AppStateQuery = ..., json: AppCommand, headers: Headers = ...) -> AppAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/apps/{name}/buttons"], /, *, name: str | int, json: AppButtons, headers: Headers = ...) -> AppButtons: ...
    @overload
    def call(self, operation: Literal["POST /v1/apps/{name}/capabilities"], /, *, name: str | int, json: AppRights, headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["GET /v1/app-artifacts"], /, *, headers: Headers = ...) -> AppArtifactList: ...
    @overload
    def call(self, operation: Literal["POST /v1/app-artifacts"], /, *, query: UploadArtifactQuery = ..., body: Body = ..., headers: Headers = ...) -> AppArtifact: ...
    @overload
    def call(self, operation: Literal["POST /v1/app-uploads"], /, *, json: AppUploadRequest, headers: Headers = ...) -> AppUpload: ...
    @overload
    def call(self, operation: Literal["GET /v1/app-uploads/{id}"], /, *, id: str | int, headers: Headers = ...) -> AppUpload: ...
    @overload
    def call(self, operation: Literal["PUT /v1/app-uploads/{id}"], /, *, id: str | int, query: ContinueUploadQuery, body: Body = ..., headers: Headers = ...) -> AppUpload: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/app-uploads/{id}"], /, *, id: str | int, headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["POST /v1/app-uploads/{id}/commit"], /, *, id: str | int, query: CommitUploadQuery = ..., headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["GET /v1/automata/{name}/state"], /, *, name: str | int, query: AppStateQuery = ..., headers: Headers = ...) -> AutomatonState: ...
    @overload
    def call(self, operation: Literal["GET /v1/automata/{name}/traces"], /, *, name: str | int, headers: Headers = ...) -> TraceRunList: ...
    @overload
    def call(self, operation: Literal["GET /v1/automata/{name}/events"], /, *, name: str | int, query: AutomatonEventsQuery = ..., headers: Headers = ...) -> EventList: ...
    @overload
    def call(self, operation: Literal["POST /v1/automata/{name}/inputs"], /, *, name: str | int, query: AppStateQuery = ..., json: AutomatonValues, headers: Headers = ...) -> AutomatonState: ...
    @overload
    def call(self, operation: Literal["POST /v1/automata/{name}/variables"], /, *, name: str | int, query: AppStateQuery = ..., json: AutomatonValues, headers: Headers = ...) -> AutomatonState: ...
    @overload
    def call(self, operation: Literal["POST /v1/automata/{name}/control"], /, *, name: str | int, query: AppStateQuery = ..., json: AutomatonControl, headers: Headers = ...) -> AutomatonState: ...
    @overload
    def call(self, operation: Literal["GET /v1/backups/{name}/runs"], /, *, name: str | int, headers: Headers = ...) -> BackupRuns: ...
    @overload
    def call(self, operation: Literal["POST /v1/processes/{name}/control"], /, *, name: str | int, json: ControlProcessJson, headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["POST /v1/deployments/{name}/control"], /, *, name: str | int, json: ControlProcessJson, headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["POST /v1/pods/{name}/control"], /, *, name: str | int, json: ControlProcessJson, headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["PUT /v1/cells/{name}/files"], /, *, name: str | int, query: WriteCellFilesQuery, body: Body = ..., headers: Headers = ...) -> None: ...
    @overload
    def call(self, operation: Literal["GET /v1/cluster"], /, *, headers: Headers = ...) -> ClusterPlace: ...
    @overload
    def call(self, operation: Literal["GET /v1/cluster/tokens"], /, *, headers: Headers = ...) -> ListJoinTokensAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/cluster/tokens"], /, *, json: JoinTokenRequest, headers: Headers = ...) -> JoinToken: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/cluster/tokens/{name}"], /, *, name: str | int, headers: Headers = ...) -> JoinToken: ...
    @overload
    def call(self, operation: Literal["POST /v1/cluster/join"], /, *, json: ClusterJoin, headers: Headers = ...) -> ClusterChange: ...
    @overload
    def call(self, operation: Literal["POST /v1/cluster/leave"], /, *, json: LeaveClusterJson, headers: Headers = ...) -> ClusterChange: ...
    @overload
    def call(self, operation: Literal["POST /v1/cluster/recover"], /, *, json: RecoverWorkersJson, headers: Headers = ...) -> ClusterRecovery: ...
    @overload
    def call(self, operation: Literal["POST /v1/console/tickets"], /, *, json: IssueConsoleTicketJson, headers: Headers = ...) -> ConsoleTicket: ...
    @overload
    def call(self, operation: Literal["GET /v1/console/sign-in"], /, *, headers: Headers = ...) -> DescribeSignInAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/console/sign-in"], /, *, json: ConsoleSignIn, headers: Headers = ...) -> SignInAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/console/sign-in/provider"], /, *, headers: Headers = ...) -> BeginSignInAtProviderAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/console/sessions"], /, *, headers: Headers = ...) -> ListConsoleSessionsAnswer: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/console/sessions/{id}"], /, *, id: str | int, headers: Headers = ...) -> EndConsoleSessionAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/devices/{name}/metrics"], /, *, name: str | int, query: GetDeviceMetricsQuery = ..., headers: Headers = ...) -> DeviceSeriesList: ...
    @overload
    def call(self, operation: Literal["GET /v1/devices/{name}/timeline"], /, *, name: str | int, query: GetDeviceMetricsQuery = ..., headers: Headers = ...) -> DeviceRecordList: ...
    @overload
    def call(self, operation: Literal["POST /v1/device-tokens"], /, *, json: DeviceTokenRequest, headers: Headers = ...) -> IssuedDeviceToken: ...
    @overload
    def call(self, operation: Literal["GET /v1/device-tokens"], /, *, headers: Headers = ...) -> DeviceTokenList: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/device-tokens/{id}"], /, *, id: str | int, headers: Headers = ...) -> DeviceToken: ...
    @overload
    def call(self, operation: Literal["GET /v1/device-discoveries"], /, *, headers: Headers = ...) -> DeviceDiscoveries: ...
    @overload
    def call(self, operation: Literal["GET /v1/devices/{name}/state"], /, *, name: str | int, headers: Headers = ...) -> DeviceState: ...
    @overload
    def call(self, operation: Literal["POST /v1/devices/{name}/shell"], /, *, name: str | int, json: RunDeviceShellJson, headers: Headers = ...) -> DeviceShellResult: ...
    @overload
    def call(self, operation: Literal["POST /v1/devices/{name}/control"], /, *, name: str | int, json: ControlDeviceJson, headers: Headers = ...) -> ControlDeviceAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/devices/{name}/commands"], /, *, name: str | int, json: DeviceCommandRequest, headers: Headers = ...) -> DeviceCommand: ...
    @overload
    def call(self, operation: Literal["GET /v1/devices/{name}/commands"], /, *, name: str | int, headers: Headers = ...) -> DeviceCommandList: ...
    @overload
    def call(self, operation: Literal["GET /v1/services"], /, *, query: ServicesQuery = ..., headers: Headers = ...) -> ServicesAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/host/update"], /, *, headers: Headers = ...) -> HostUpdate: ...
    @overload
    def call(self, operation: Literal["POST /v1/host/update"], /, *, json: HostUpdateRequest, headers: Headers = ...) -> HostUpdate: ...
    @overload
    def call(self, operation: Literal["POST /v1/host/update/confirm"], /, *, headers: Headers = ...) -> HostUpdate: ...
    @overload
    def call(self, operation: Literal["POST /v1/host/update/rollback"], /, *, headers: Headers = ...) -> HostUpdate: ...
    @overload
    def call(self, operation: Literal["GET /v1/images"], /, *, headers: Headers = ...) -> ListImagesAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/images"], /, *, query: LoadImageQuery = ..., body: Body = ..., headers: Headers = ...) -> Image: ...
    @overload
    def call(self, operation: Literal["GET /v1/images/{name}"], /, *, name: str | int, headers: Headers = ...) -> Image: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/images/{name}"], /, *, name: str | int, query: DeleteImageQuery = ..., headers: Headers = ...) -> Image: ...
    @overload
    def call(self, operation: Literal["POST /v1/image-prunes"], /, *, headers: Headers = ...) -> ImagePrune: ...
    @overload
    def call(self, operation: Literal["POST /v1/jobs/{name}/control"], /, *, name: str | int, json: ControlJobJson, headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["POST /v1/machines/{name}/control"], /, *, name: str | int, json: ControlMachineJson, headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["GET /v1/machines/{name}/state"], /, *, name: str | int, headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["GET /v1/machinesnapshots/{name}/state"], /, *, name: str | int, headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["GET /v1/version"], /, *, headers: Headers = ...) -> Version: ...
    @overload
    def call(self, operation: Literal["GET /v1/users"], /, *, headers: Headers = ...) -> UserList: ...
    @overload
    def call(self, operation: Literal["POST /v1/users"], /, *, json: NewUser, headers: Headers = ...) -> User: ...
    @overload
    def call(self, operation: Literal["GET /v1/connections"], /, *, headers: Headers = ...) -> OpenConnections: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/connections/{id}"], /, *, id: str | int, headers: Headers = ...) -> None: ...
    @overload
    def call(self, operation: Literal["PUT /v1/users/{name}"], /, *, name: str | int, json: UserRoles, headers: Headers = ...) -> User: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/users/{name}"], /, *, name: str | int, headers: Headers = ...) -> RemovedUser: ...
    @overload
    def call(self, operation: Literal["PUT /v1/users/{name}/team"], /, *, name: str | int, json: UserTeam, headers: Headers = ...) -> User: ...
    @overload
    def call(self, operation: Literal["POST /v1/users/{name}/access"], /, *, name: str | int, json: AccessRule, headers: Headers = ...) -> User: ...
    @overload
    def call(self, operation: Literal["PUT /v1/users/{name}/access"], /, *, name: str | int, json: UserAccess, headers: Headers = ...) -> User: ...
    @overload
    def call(self, operation: Literal["GET /v1/caller"], /, *, headers: Headers = ...) -> Caller: ...
    @overload
    def call(self, operation: Literal["GET /v1/caller/rights"], /, *, query: ServicesQuery = ..., headers: Headers = ...) -> Rights: ...
    @overload
    def call(self, operation: Literal["GET /v1/audit"], /, *, query: SearchAuditQuery = ..., headers: Headers = ...) -> AuditPage: ...
    @overload
    def call(self, operation: Literal["GET /v1/settings"], /, *, headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["POST /v1/users/{name}/tokens"], /, *, name: str | int, json: UserTokenRequest, headers: Headers = ...) -> IssuedToken: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/users/{name}/tokens"], /, *, name: str | int, headers: Headers = ...) -> RevokedTokens: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/users/{name}/tokens/{id}"], /, *, name: str | int, id: str | int, headers: Headers = ...) -> RevokedTokens: ...
    @overload
    def call(self, operation: Literal["GET /v1/identities/certificates"], /, *, headers: Headers = ...) -> CertificateList: ...
    @overload
    def call(self, operation: Literal["POST /v1/identities/certificates"], /, *, json: CertificateRequest, headers: Headers = ...) -> IssuedCertificate: ...
    @overload
    def call(self, operation: Literal["GET /v1/identities/certificates/{name}"], /, *, name: str | int, headers: Headers = ...) -> CertificateStatus: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/identities/certificates/{name}"], /, *, name: str | int, headers: Headers = ...) -> RevokedTokens: ...
    @overload
    def call(self, operation: Literal["GET /v1/identities/daemon"], /, *, headers: Headers = ...) -> DaemonCertificates: ...
    @overload
    def call(self, operation: Literal["POST /v1/identities/daemon"], /, *, json: Rotation, headers: Headers = ...) -> DaemonCertificates: ...
    @overload
    def call(self, operation: Literal["GET /v1/kinds"], /, *, headers: Headers = ...) -> KindList: ...
    @overload
    def call(self, operation: Literal["POST /v1/apply"], /, *, query: ApplyQuery = ..., json: Manifests = ..., body: Body = ..., headers: Headers = ...) -> ApplyResults: ...
    @overload
    def call(self, operation: Literal["GET /v1/stats"], /, *, headers: Headers = ...) -> StatsList: ...
    @overload
    def call(self, operation: Literal["GET /v1/quota"], /, *, headers: Headers = ...) -> Quotas: ...
    @overload
    def call(self, operation: Literal["PUT /v1/quota"], /, *, json: QuotaChanges, headers: Headers = ...) -> Quotas: ...
    @overload
    def call(self, operation: Literal["GET /v1/{kinds}"], /, *, kinds: str | int, query: ListQuery = ..., headers: Headers = ...) -> ResourceList: ...
    @overload
    def call(self, operation: Literal["POST /v1/{kinds}"], /, *, kinds: str | int, query: CreateQuery = ..., json: Manifest = ..., body: Body = ..., headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["GET /v1/{kinds}/{name}"], /, *, kinds: str | int, name: str | int, headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["PUT /v1/{kinds}/{name}"], /, *, kinds: str | int, name: str | int, query: CreateQuery = ..., json: Manifest = ..., body: Body = ..., headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/{kinds}/{name}"], /, *, kinds: str | int, name: str | int, query: DeleteImageQuery = ..., headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["GET /v1/{kinds}/{name}/events"], /, *, kinds: str | int, name: str | int, headers: Headers = ...) -> EventList: ...
    @overload
    def call(self, operation: Literal["GET /v1/workloads/{name}"], /, *, name: str | int, query: FindWorkloadQuery, headers: Headers = ...) -> WorkloadMatch: ...
    @overload
    def call(self, operation: Literal["PUT /v1/{kinds}/{name}/files"], /, *, kinds: str | int, name: str | int, query: WriteWorkloadFilesQuery, body: Body = ..., headers: Headers = ...) -> None: ...
    @overload
    def call(self, operation: Literal["POST /v1/{kinds}/{name}/control"], /, *, kinds: str | int, name: str | int, json: ControlDeviceAnswer, headers: Headers = ...) -> dict[str, Any]: ...
    @overload
    def call(self, operation: Literal["GET /v1/{kinds}/{name}/usage"], /, *, kinds: str | int, name: str | int, query: WorkloadUsageQuery = ..., headers: Headers = ...) -> WorkloadUsage: ...
    @overload
    def call(self, operation: Literal["POST /v1/dev/token"], /, *, json: TokenRequest, headers: Headers = ...) -> Token: ...
    @overload
    def call(self, operation: Literal["GET /v1/automata/{name}/devices"], /, *, name: str | int, headers: Headers = ...) -> PlacementList: ...
    @overload
    def call(self, operation: Literal["GET /v1/apps/{name}/devices"], /, *, name: str | int, headers: Headers = ...) -> PlacementList: ...
    @overload
    def call(self, operation: Literal["GET /v1/devices/{name}/placements"], /, *, name: str | int, headers: Headers = ...) -> PlacementList: ...
    @overload
    def call(self, operation: Literal["POST /v1/devices/{name}/rewind"], /, *, name: str | int, json: DeviceRewindRequest, headers: Headers = ...) -> Rewind: ...
    @overload
    def call(self, operation: Literal["POST /v1/device-rewinds"], /, *, json: NetworkRewindRequest, headers: Headers = ...) -> Rewind: ...
    @overload
    def call(self, operation: Literal["GET /v1/device-connections"], /, *, headers: Headers = ...) -> DeviceConnectionList: ...
    @overload
    def call(self, operation: Literal["GET /v1/device-timeline"], /, *, query: NetworkTimelineQuery = ..., headers: Headers = ...) -> NetworkTimeline: ...
    @overload
    def call(self, operation: Literal["POST /v1/firmware-artifacts"], /, *, body: Body = ..., headers: Headers = ...) -> AppArtifact: ...
    @overload
    def call(self, operation: Literal["GET /v1/rollouts/{name}/devices"], /, *, name: str | int, query: RolloutDevicesQuery = ..., headers: Headers = ...) -> RolloutDeviceList: ...
    @overload
    def call(self, operation: Literal["POST /v1/rollouts/{name}/control"], /, *, name: str | int, json: ControlRolloutJson, headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["GET /v1/firmware-tokens"], /, *, headers: Headers = ...) -> ListFirmwareTokensAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/firmware-tokens"], /, *, json: CreateFirmwareTokenJson, headers: Headers = ...) -> FirmwareToken: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/firmware-tokens/{id}"], /, *, id: str | int, headers: Headers = ...) -> FirmwareToken: ...
    @overload
    def call(self, operation: Literal["POST /v1/secret-keys"], /, *, headers: Headers = ...) -> SecretRotation: ...
    @overload
    def call(self, operation: Literal["GET /v1/swarms/{name}/state"], /, *, name: str | int, query: SwarmStateQuery = ..., headers: Headers = ...) -> SwarmState: ...
    @overload
    def call(self, operation: Literal["GET /v1/swarms/{name}/initiatives"], /, *, name: str | int, headers: Headers = ...) -> ListInitiativesAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/swarms/{name}/initiatives"], /, *, name: str | int, json: ProposeJson, headers: Headers = ...) -> Initiative: ...
    @overload
    def call(self, operation: Literal["GET /v1/swarms/{name}/initiatives/{id}"], /, *, name: str | int, id: str | int, headers: Headers = ...) -> Initiative: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/swarms/{name}/initiatives/{id}"], /, *, name: str | int, id: str | int, headers: Headers = ...) -> Initiative: ...
    @overload
    def call(self, operation: Literal["POST /v1/swarms/{name}/initiatives/{id}/ballots"], /, *, name: str | int, id: str | int, json: Ballot, headers: Headers = ...) -> Initiative: ...
    @overload
    def call(self, operation: Literal["GET /v1/swarms/{name}/initiatives/{id}/receipt"], /, *, name: str | int, id: str | int, headers: Headers = ...) -> Receipt: ...
    @overload
    def call(self, operation: Literal["GET /v1/swarms/{name}/tasks"], /, *, name: str | int, headers: Headers = ...) -> ListTasksAnswer: ...
    @overload
    def call(self, operation: Literal["GET /v1/swarms/{name}/audit"], /, *, name: str | int, query: SwarmAuditQuery = ..., headers: Headers = ...) -> SwarmAuditAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/swarms/{name}/join"], /, *, name: str | int, json: JoinSwarmJson, headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["POST /v1/swarms/{name}/control"], /, *, name: str | int, json: ControlSwarmJson, headers: Headers = ...) -> SwarmState: ...
    @overload
    def call(self, operation: Literal["GET /v1/swarms/{name}/discoveries"], /, *, name: str | int, query: ListDiscoveriesQuery = ..., headers: Headers = ...) -> ListDiscoveriesAnswer: ...
    @overload
    def call(self, operation: Literal["POST /v1/swarms/{name}/discoveries"], /, *, name: str | int, headers: Headers = ...) -> SwarmList: ...
    @overload
    def call(self, operation: Literal["GET /v1/trash"], /, *, headers: Headers = ...) -> Trash: ...
    @overload
    def call(self, operation: Literal["DELETE /v1/trash/{id}"], /, *, id: str | int, headers: Headers = ...) -> None: ...
    @overload
    def call(self, operation: Literal["POST /v1/trash/{id}/restore"], /, *, id: str | int, query: ServicesQuery = ..., headers: Headers = ...) -> Resource: ...
    @overload
    def call(self, operation: Literal["PUT /v1/volumes/{name}/files"], /, *, name: str | int, body: Body = ..., headers: Headers = ...) -> None: ...
    @overload
    def call(self, operation: Literal["POST /v1/wires/{name}/values"], /, *, name: str | int, json: Any = ..., body: Body = ..., headers: Headers = ...) -> WireValue: ...
    def call(self, *arguments: Any, **options: Any) -> Any:
        return self._call(*arguments, **options)

    @overload
    def get(self, plural: Literal["agents"], name: str) -> Agent: ...
    @overload
    def get(self, plural: Literal["alerts"], name: str) -> Alert: ...
    @overload
    def get(self, plural: Literal["apps"], name: str) -> App: ...
    @overload
    def get(self, plural: Literal["automata"], name: str) -> Automaton: ...
    @overload
    def get(self, plural: Literal["backups"], name: str) -> Backup: ...
    @overload
    def get(self, plural: Literal["cells"], name: str) -> Cell: ...
    @overload
    def get(self, plural: Literal["configs"], name: str) -> Config: ...
    @overload
    def get(self, plural: Literal["deployments"], name: str) -> Deployment: ...
    @overload
    def get(self, plural: Literal["devices"], name: str) -> Device: ...
    @overload
    def get(self, plural: Literal["firmwares"], name: str) -> Firmware: ...
    @overload
    def get(self, plural: Literal["jobs"], name: str) -> Job: ...
    @overload
    def get(self, plural: Literal["machinesnapshots"], name: str) -> MachineSnapshot: ...
    @overload
    def get(self, plural: Literal["machines"], name: str) -> Machine: ...
    @overload
    def get(self, plural: Literal["networks"], name: str) -> Network: ...
    @overload
    def get(self, plural: Literal["nodes"], name: str) -> Node: ...
    @overload
    def get(self, plural: Literal["pods"], name: str) -> Pod: ...
    @overload
    def get(self, plural: Literal["processes"], name: str) -> Process: ...
    @overload
    def get(self, plural: Literal["rollouts"], name: str) -> Rollout: ...
    @overload
    def get(self, plural: Literal["routes"], name: str) -> Route: ...
    @overload
    def get(self, plural: Literal["secrets"], name: str) -> Secret: ...
    @overload
    def get(self, plural: Literal["swarms"], name: str) -> Swarm: ...
    @overload
    def get(self, plural: Literal["volumes"], name: str) -> Volume: ...
    @overload
    def get(self, plural: Literal["wires"], name: str) -> Wire: ...
    @overload
    def get(self, plural: str, name: str) -> Resource: ...
    def get(self, *arguments: Any, **options: Any) -> Any:
        return self._get(*arguments, **options)

    @overload
    def list(self, plural: Literal["agents"], *, selector: str | None = None) -> builtins.list[Agent]: ...
    @overload
    def list(self, plural: Literal["alerts"], *, selector: str | None = None) -> builtins.list[Alert]: ...
    @overload
    def list(self, plural: Literal["apps"], *, selector: str | None = None) -> builtins.list[App]: ...
    @overload
    def list(self, plural: Literal["automata"], *, selector: str | None = None) -> builtins.list[Automaton]: ...
    @overload
    def list(self, plural: Literal["backups"], *, selector: str | None = None) -> builtins.list[Backup]: ...
    @overload
    def list(self, plural: Literal["cells"], *, selector: str | None = None) -> builtins.list[Cell]: ...
    @overload
    def list(self, plural: Literal["configs"], *, selector: str | None = None) -> builtins.list[Config]: ...
    @overload
    def list(self, plural: Literal["deployments"], *, selector: str | None = None) -> builtins.list[Deployment]: ...
    @overload
    def list(self, plural: Literal["devices"], *, selector: str | None = None) -> builtins.list[Device]: ...
    @overload
    def list(self, plural: Literal["firmwares"], *, selector: str | None = None) -> builtins.list[Firmware]: ...
    @overload
    def list(self, plural: Literal["jobs"], *, selector: str | None = None) -> builtins.list[Job]: ...
    @overload
    def list(self, plural: Literal["machinesnapshots"], *, selector: str | None = None) -> builtins.list[MachineSnapshot]: ...
    @overload
    def list(self, plural: Literal["machines"], *, selector: str | None = None) -> builtins.list[Machine]: ...
    @overload
    def list(self, plural: Literal["networks"], *, selector: str | None = None) -> builtins.list[Network]: ...
    @overload
    def list(self, plural: Literal["nodes"], *, selector: str | None = None) -> builtins.list[Node]: ...
    @overload
    def list(self, plural: Literal["pods"], *, selector: str | None = None) -> builtins.list[Pod]: ...
    @overload
    def list(self, plural: Literal["processes"], *, selector: str | None = None) -> builtins.list[Process]: ...
    @overload
    def list(self, plural: Literal["rollouts"], *, selector: str | None = None) -> builtins.list[Rollout]: ...
    @overload
    def list(self, plural: Literal["routes"], *, selector: str | None = None) -> builtins.list[Route]: ...
    @overload
    def list(self, plural: Literal["secrets"], *, selector: str | None = None) -> builtins.list[Secret]: ...
    @overload
    def list(self, plural: Literal["swarms"], *, selector: str | None = None) -> builtins.list[Swarm]: ...
    @overload
    def list(self, plural: Literal["volumes"], *, selector: str | None = None) -> builtins.list[Volume]: ...
    @overload
    def list(self, plural: Literal["wires"], *, selector: str | None = None) -> builtins.list[Wire]: ...
    @overload
    def list(self, plural: str, *, selector: str | None = None) -> builtins.list[Resource]: ...
    def list(self, *arguments: Any, **options: Any) -> Any:
        return self._list(*arguments, **options)
