"""What the API server of our tests accepts: fields, names, the `restricted` profile, quotas, and what may change."""

import re
from fractions import Fraction

# `name` is a string, `name:type` has a type, `[type]` is a list and `{type}` a map.
TYPES = {
    "meta": "name generateName namespace uid resourceVersion generation:int creationTimestamp deletionTimestamp "
    "deletionGracePeriodSeconds:int labels:{str} annotations:{str} finalizers:[str] ownerReferences:[owner] "
    "managedFields:any",
    "owner": "apiVersion kind name uid controller:bool blockOwnerDeletion:bool",
    "pods": "spec:podSpec status:any",
    "podSpec": "containers:[container] initContainers:[container] volumes:[volume] restartPolicy hostname subdomain "
    "terminationGracePeriodSeconds:int activeDeadlineSeconds:int runtimeClassName serviceAccountName nodeName "
    "automountServiceAccountToken:bool enableServiceLinks:bool securityContext:podSecurity nodeSelector:{str} "
    "tolerations:[toleration] affinity:any topologySpreadConstraints:any imagePullSecrets:[named] dnsPolicy "
    "dnsConfig:any hostAliases:[alias] shareProcessNamespace:bool hostNetwork:bool hostPID:bool hostIPC:bool "
    "hostUsers:bool priorityClassName schedulerName resources:resources",
    "alias": "ip hostnames:[str]",
    "named": "name optional:bool",
    "toleration": "key operator value effect tolerationSeconds:int",
    "podSecurity": "runAsNonRoot:bool runAsUser:int runAsGroup:int fsGroup:int fsGroupChangePolicy "
    "supplementalGroups:[int] seccompProfile:profile sysctls:any",
    "profile": "type localhostProfile",
    "container": "name image imagePullPolicy command:[str] args:[str] workingDir env:[variable] ports:[port] "
    "resources:resources volumeMounts:[mount] securityContext:security restartPolicy stdin:bool stdinOnce:bool "
    "tty:bool livenessProbe:probe readinessProbe:probe startupProbe:probe lifecycle:any terminationMessagePolicy "
    "terminationMessagePath",
    "variable": "name value valueFrom:source",
    "source": "secretKeyRef:key configMapKeyRef:key fieldRef:field",
    "key": "name key optional:bool",
    "field": "apiVersion fieldPath",
    "port": "name containerPort:int hostPort:int protocol",
    "resources": "requests:{quantity} limits:{quantity}",
    "mount": "name mountPath subPath readOnly:bool",
    "security": "runAsNonRoot:bool runAsUser:int runAsGroup:int allowPrivilegeEscalation:bool privileged:bool "
    "readOnlyRootFilesystem:bool capabilities:capabilities seccompProfile:profile",
    "capabilities": "add:[str] drop:[str]",
    "probe": "exec:exec httpGet:httpGet tcpSocket:tcpSocket initialDelaySeconds:int periodSeconds:int "
    "timeoutSeconds:int successThreshold:int failureThreshold:int terminationGracePeriodSeconds:int",
    "exec": "command:[str]",
    "httpGet": "path port:any host scheme httpHeaders:[variable]",
    "tcpSocket": "port:any host",
    "volume": "name emptyDir:emptyDir secret:files configMap:files persistentVolumeClaim:claim hostPath:any",
    "emptyDir": "medium sizeLimit:quantity",
    "files": "name secretName items:[item] defaultMode:int optional:bool",
    "item": "key path mode:int",
    "claim": "claimName readOnly:bool",
    "secrets": "type data:{base64} stringData:{str} immutable:bool",
    "configmaps": "data:{str} binaryData:{base64} immutable:bool",
    "persistentvolumeclaims": "spec:claimSpec status:any",
    "claimSpec": "accessModes:[str] resources:resources storageClassName volumeMode volumeName",
    "services": "spec:serviceSpec status:any",
    "serviceSpec": "type clusterIP selector:{str} ports:[servicePort] publishNotReadyAddresses:bool",
    "servicePort": "name port:int targetPort:any nodePort:int protocol",
    "networkpolicies": "spec:policySpec",
    "policySpec": "podSelector:selector policyTypes:[str] ingress:[ingress] egress:[egress]",
    "selector": "matchLabels:{str} matchExpressions:[expression]",
    "expression": "key operator values:[str]",
    "ingress": "from:[peer] ports:[policyPort]",
    "egress": "to:[peer] ports:[policyPort]",
    "peer": "podSelector:selector namespaceSelector:selector ipBlock:block",
    "block": "cidr except:[str]",
    "policyPort": "port:any endPort:int protocol",
    "endpointslices": "addressType endpoints:any ports:any",
    "leases": "spec:leaseSpec",
    "leaseSpec": "holderIdentity leaseDurationSeconds:int acquireTime:micro renewTime:micro leaseTransitions:int",
    "resourcequotas": "spec:quotaSpec status:any",
    "quotaSpec": "hard:{quantity}",
    "nodes": "spec:any status:any",
    "namespaces": "spec:any status:any",
    "runtimeclasses": "handler",
    "events": "involvedObject:any reason message type count:int firstTimestamp lastTimestamp source:any",
}
UNITS = {"": 1, "m": Fraction(1, 1000), "k": 10**3, "M": 10**6, "G": 10**9, "T": 10**12}
UNITS |= {"Ki": 2**10, "Mi": 2**20, "Gi": 2**30, "Ti": 2**40}
QUANTITY = r"(\d+\.?\d*)(|m|k|[MGT]|[KMGT]i)"
TEXTS = {
    "str": r"(?s).*",
    "quantity": QUANTITY,
    "base64": r"([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?",
    "micro": r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z",
}
LABEL = r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?"
SUBDOMAIN = r"(?=.{1,253}$)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*"
VALUE = r"[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?"


class Refusal(Exception):
    def __init__(self, code, reason, message):
        self.code = code
        self.status = {"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure"}
        self.status |= {"code": code, "reason": reason, "message": message}


def valid(condition, message):
    if not condition:
        raise Refusal(422, "Invalid", message)


def allowed(condition, message):
    if not condition:
        raise Refusal(403, "Forbidden", message)


def at(value, path, default=None):
    for name in path.split("."):
        value = (value or {}).get(name)
    return default if value is None else value


def amount(quantity):
    number, unit = re.fullmatch(QUANTITY, str(quantity)).groups()
    return Fraction(number) * UNITS[unit]


def canonical(quantity):
    """As Kubernetes answers: 1000m is 1, and 1024Mi is 1Gi."""
    value = amount(quantity)
    units = ["Ti", "Gi", "Mi", "Ki"] if str(quantity).endswith("i") else ["T", "G", "M", "k"]
    unit = next((unit for unit in [*units, ""] if value and value % UNITS[unit] == 0), "m" if value else "")
    return f"{int(value / UNITS[unit])}{unit}"


def decoded(value, kind, path):
    """Without nulls and empty lists, as Go's types leave it."""
    if kind == "any":
        return value
    if kind == "quantity" and type(value) is int:
        value = str(value)
    expected = {"int": int, "bool": bool}.get(kind, str if kind in TEXTS else list if kind[0] == "[" else dict)
    if type(value) is not expected or (expected is str and not re.fullmatch(TEXTS[kind], value)):
        raise Refusal(400, "BadRequest", f"{path}: cannot unmarshal {value!r:.60} into {kind}")
    if expected is list:
        return [decoded(item, kind[1:-1], f"{path}[{index}]") for index, item in enumerate(value)]
    if expected is not dict:
        return canonical(value) if kind == "quantity" else value
    if kind[0] == "{":
        return {name: decoded(item, kind[1:-1], f"{path}.{name}") for name, item in value.items()}
    words = TYPES[kind] + ("" if path else " apiVersion kind metadata:meta")
    fields = dict((word + ":str").split(":")[:2] for word in words.split())
    for name in value.keys() - fields.keys():
        raise Refusal(400, "BadRequest", f'strict decoding error: unknown field "{path}.{name}"')
    return {
        name: decoded(item, fields[name], f"{path}.{name}") for name, item in value.items() if item not in (None, [])
    }


def containers(pod):
    return pod["spec"].get("initContainers", []) + pod["spec"].get("containers", [])


def security(pod, container):
    return at(pod, "spec.securityContext", {}) | container.get("securityContext", {})


def check(plural, new, old):
    """Fills in defaults too."""
    meta = new["metadata"]
    pattern = r"(?=[a-z])" + LABEL if plural == "services" else SUBDOMAIN
    valid(re.fullmatch(pattern, meta.get("name", "")), f"metadata.name: Invalid value: {meta.get('name')!r}")
    for key in [*meta.get("labels", {}), *meta.get("annotations", {}), *meta.get("finalizers", [])]:
        prefix, _, name = key.rpartition("/")
        valid(re.fullmatch(VALUE, name) and re.fullmatch(SUBDOMAIN, prefix or "a"), f"metadata: Invalid key: {key!r}")
    for value in meta.get("labels", {}).values():
        valid(re.fullmatch(VALUE, value or "a"), f"metadata.labels: Invalid value: {value!r}")
    for owner in meta.get("ownerReferences", []):
        valid(all(map(owner.get, ["apiVersion", "kind", "name", "uid"])), "metadata.ownerReferences: Required value")
    spec = new.get("spec", {})
    if plural == "pods":
        check_pod(new, old)
    elif plural in ("secrets", "configmaps"):
        data = new.get("data", {}) | new.get("binaryData", {})
        valid(all(re.fullmatch(r"[-._a-zA-Z0-9]{1,253}", key) for key in data), "data: Invalid key")
        valid(sum(map(len, data.values())) <= 2**20 * (4 / 3 if plural == "secrets" else 1), "data: Too long")
        valid(not old or old.get("type") == new.get("type"), "type: field is immutable")
        valid(not at(old, "immutable") or old.get("data") == new.get("data"), "data: field is immutable")
    elif plural == "persistentvolumeclaims":
        size = amount(at(spec, "resources.requests.storage", 0))
        valid(size and spec.get("accessModes"), "spec.accessModes, spec.resources[storage]: Required value")
        valid(not old or old["spec"] | {"resources": 0} == spec | {"resources": 0}, "spec is immutable after creation")
        valid(size >= amount(at(old, "spec.resources.requests.storage", 0)), "storage: can not be less than before")
    elif plural == "services":
        ports = spec.get("ports", [])
        valid(ports or spec.get("clusterIP") == "None", "spec.ports: Required value")
        names = {port.get("name", "") for port in ports}
        valid(len(ports) < 2 or (len(names) == len(ports) and "" not in names), "spec.ports.name: Required value")
        valid(all(30000 <= port.get("nodePort", 30000) < 32768 for port in ports), "nodePort: not in the valid range")
        valid(not old or old["spec"]["clusterIP"] == spec["clusterIP"], "spec.clusterIP: may not change once set")


def check_pod(pod, old):
    spec = pod.setdefault("spec", {})
    valid(spec.get("containers"), "spec.containers: Required value")
    valid(spec.setdefault("restartPolicy", "Always") in ("Always", "OnFailure", "Never"), "restartPolicy: Unsupported")
    spec.setdefault("terminationGracePeriodSeconds", 30)
    valid(re.fullmatch(LABEL, spec.get("hostname", "a")), "spec.hostname: Invalid value")
    volumes = [volume.get("name", "") for volume in spec.get("volumes", [])]
    for names in volumes, [container.get("name", "") for container in containers(pod)]:
        valid(all(re.fullmatch(LABEL, name) for name in names), f"name: Invalid value among {names}")
        valid(len(set(names)) == len(names), f"name: Duplicate value among {names}")
    for container in containers(pod):
        container.setdefault("terminationMessagePolicy", "File")
        valid(container.get("image"), "image: Required value")
        mounts, limits = container.get("volumeMounts", []), at(container, "resources.limits", {})
        valid(all(mount["name"] in volumes for mount in mounts), "volumeMounts.name: Not found")
        valid(len({mount["mountPath"] for mount in mounts}) == len(mounts), "volumeMounts.mountPath: must be unique")
        valid(all(0 < port["containerPort"] < 65536 for port in container.get("ports", [])), "containerPort: Invalid")
        valid(all(len(port.get("name", "")) <= 15 for port in container.get("ports", [])), "ports.name: Too long")
        for name, limit in limits.items():
            request = container["resources"].setdefault("requests", {}).setdefault(name, limit)
            valid(amount(request) <= amount(limit), f"resources.requests: must be at most the {name} limit")
        for name in [name for name in container if name.endswith("Probe")]:
            valid(len(container[name].keys() & {"exec", "httpGet", "tcpSocket"}) == 1, f"{name}: needs 1 handler")
            valid(name == "readinessProbe" or container[name].get("successThreshold", 1) == 1, f"{name}: must be 1")
            valid(container in spec["containers"] or container.get("restartPolicy"), f"{name}: not for init containers")

    def fixed(pod):
        rest = {"containers": [each | {"image": ""} for each in containers(pod)], "initContainers": 0}
        return pod["spec"] | rest | {"tolerations": 0, "activeDeadlineSeconds": 0}

    valid(not old or fixed(old) == fixed(pod), "spec: Forbidden: pod updates may not change fields other than image")


def check_restricted(pod):
    faults = [name for name in ("hostNetwork", "hostPID", "hostIPC") if pod["spec"].get(name)]
    faults += ["restricted volume types" for volume in pod["spec"].get("volumes", []) if "hostPath" in volume]
    for container in containers(pod):
        context = security(pod, container)
        rules = {
            "privileged": not context.get("privileged"),
            "allowPrivilegeEscalation != false": context.get("allowPrivilegeEscalation") is False,
            "unrestricted capabilities": "ALL" in at(context, "capabilities.drop", [])
            and set(at(context, "capabilities.add", [])) <= {"NET_BIND_SERVICE"},
            "runAsNonRoot != true": context.get("runAsNonRoot"),
            "runAsUser=0": context.get("runAsUser") != 0,
            "seccompProfile": at(context, "seccompProfile.type") in ("RuntimeDefault", "Localhost"),
            "hostPort": not any(port.get("hostPort") for port in container.get("ports", [])),
        }
        faults += [f'{rule} (container "{container["name"]}")' for rule, holds in rules.items() if not holds]
    allowed(not faults, f'violates PodSecurity "restricted:latest": {", ".join(faults)}')


def charge(plural, item, resource):
    """What an object counts for an entry of a quota; `None` if it has to say that and does not."""
    if plural == "pods" and at(item, "status.phase") in ("Succeeded", "Failed"):
        return 0
    if resource in (plural, "count/" + plural):
        return 1
    if (plural, resource) == ("persistentvolumeclaims", "requests.storage"):
        return amount(at(item, "spec.resources.requests.storage"))
    side, _, name = resource.rpartition(".")
    if plural != "pods" or name not in ("cpu", "memory"):
        return 0
    values = [at(container, f"resources.{side or 'requests'}.{name}") for container in containers(item)]
    if None in values:
        return None
    values, inits = list(map(amount, values)), len(item["spec"].get("initContainers", []))
    return max([sum(values[inits:]), *values[:inits]])


def selects(item, labels, fields):
    found = item["metadata"].get("labels", {})
    for term in re.findall(r"(?:[^,(]|\([^)]*\))+", labels):
        match = re.fullmatch(r"\s*(!?)([\w./-]+)\s*(?:(==?|!=|in |notin )\s*\(?([\w.,\s-]*)\)?)?", term)
        if not match:
            raise Refusal(400, "BadRequest", f"unable to parse requirement: {term}")
        negated, key, operator, values = match.groups()
        holds = found.get(key) in re.split(r"\s*,\s*", values) if operator else key in found
        if holds == bool(negated or operator in ("!=", "notin ")):
            return False
    terms = re.findall(r"([\w.]+)(!=|==?)([^,]*)", fields)
    return all((at(item, path, "") == value) != (operator == "!=") for path, operator, value in terms)
