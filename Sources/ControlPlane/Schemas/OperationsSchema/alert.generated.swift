// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Alert: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Alert","title":"Alert","description":"Notifies a webhook or email address when the owner's resources have problems, and when they are resolved.","type":"object","additionalProperties":false,"properties":{"watch":{"description":"Resources to watch, which must match every field. Default: all of the owner's resources.","type":"object","additionalProperties":false,"properties":{"owners":{"description":"Owners whose resources are watched, or * for all. Only for administrators. Default: the alert's owner.","type":"array","minItems":1,"maxItems":64,"items":{"type":"string","minLength":1,"maxLength":255}},"kinds":{"description":"Resource kinds, such as Process or Job. Store, Token, JoinToken and Certificate are accepted too.","type":"array","minItems":1,"maxItems":32,"items":{"type":"string","minLength":1,"maxLength":64}},"names":{"description":"Names, or prefixes followed by *, such as shop/*.","type":"array","minItems":1,"maxItems":64,"items":{"type":"string","minLength":1,"maxLength":512}},"selector":{"description":"Label selector, such as tier=web,env!=test.","type":"string","minLength":1,"maxLength":4096}}},"stopped":{"description":"Sends no notifications and no heartbeats. Problems that are still firing are sent once the field is removed.","type":"boolean"},"when":{"description":"Conditions that fire the alert. Only the listed rules apply.","type":"object","additionalProperties":false,"minProperties":1,"default":{"notReady":"2m","failed":true,"restarts":{},"outOfMemory":true,"rolledBack":true},"properties":{"notReady":{"description":"Fires when a resource that should be ready has not been ready for this long. For administrators, that includes an unreachable node and etcd without a quorum.","type":["string","number"],"format":"duration"},"failed":{"description":"Fires when the phase is Failed or Error, when a job's last run failed with no retry left, or when a swarm is overridden.","type":"boolean"},"restarts":{"description":"Fires when a resource restarts repeatedly.","type":"object","additionalProperties":false,"properties":{"count":{"description":"Minimum number of restarts.","type":"integer","minimum":1,"maximum":100,"default":3},"within":{"description":"Time window for the count. The alert resolves after this long without a restart.","type":["string","number"],"format":"duration","default":"10m"}}},"outOfMemory":{"description":"Fires when a resource was OOM-killed in the last 10 minutes.","type":"boolean"},"rolledBack":{"description":"Fires when a new version failed and was rolled back.","type":"boolean"},"expiring":{"description":"Fires when a token or certificate expires within this time, such as 14d.","type":["string","number"],"format":"duration"},"votes":{"description":"Fires when an initiative of a swarm waits for people, is about to expire, has expired or has failed.","type":"boolean"},"phase":{"description":"Fires when a resource stays in certain phases.","type":"object","additionalProperties":false,"required":["in"],"properties":{"in":{"description":"Phases, such as Stopped or Running.","type":"array","minItems":1,"maxItems":32,"items":{"type":"string","minLength":1,"maxLength":64}},"for":{"description":"How long the resource must stay in them.","type":["string","number"],"format":"duration","default":0}}}}},"console":{"description":"URL at which recipients reach the console, for links. Default: the daemon's address.","type":"string","minLength":1,"maxLength":2048},"groupWait":{"description":"How long to wait for more changes before sending a notification, and the minimum time between notifications.","type":["string","number"],"format":"duration","default":"30s"},"repeat":{"description":"Interval at which a notification is repeated while the alert is firing; at least 1m. Default: never.","type":["string","number"],"format":"duration"},"webhook":{"description":"Sends notifications in POST requests.","type":"object","additionalProperties":false,"required":["url"],"properties":{"url":{"description":"An https or http URL, or a reference to a secret that holds one.","oneOf":[{"type":"string","minLength":1,"maxLength":4096},{"type":"object","additionalProperties":false,"required":["secret","key"],"properties":{"secret":{"description":"Name of a secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the secret.","type":"string","minLength":1,"maxLength":253}}}]},"token":{"description":"Sent as Authorization: Bearer.","type":"object","additionalProperties":false,"required":["secret","key"],"properties":{"secret":{"description":"Name of a secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the secret.","type":"string","minLength":1,"maxLength":253}}},"format":{"description":"auto: the format of the service that the URL belongs to, or else alertmanager. alertmanager: the body of Prometheus Alertmanager's webhook, plus a text field. text: only the text field. slack, discord, teams, ntfy: a message for that service.","type":"string","enum":["auto","alertmanager","text","slack","discord","teams","ntfy"],"default":"auto"},"authority":{"description":"CA certificates in PEM to trust instead of the node's.","type":"string","minLength":1,"maxLength":65536},"private":{"description":"Allows the server to be this node or on a private network. Needs permission to use the node's network.","type":"boolean","default":false}}},"mail":{"description":"Sends notifications by SMTP.","type":"object","additionalProperties":false,"required":["server","from","to"],"properties":{"server":{"description":"HOST or HOST:PORT. The default port depends on tls: 587 for starttls, 465 for implicit, 25 for none.","type":"string","minLength":1,"maxLength":260},"from":{"description":"Address of the sender.","type":"string","minLength":1,"maxLength":254},"to":{"description":"One or more recipient addresses.","oneOf":[{"type":"string","minLength":1,"maxLength":254},{"type":"array","minItems":1,"maxItems":20,"items":{"type":"string","minLength":1,"maxLength":254}}]},"tls":{"description":"starttls: required after the greeting. implicit: from the first byte. none: no encryption, and no login.","type":"string","enum":["starttls","implicit","none"],"default":"starttls"},"username":{"description":"SMTP user name. Default: the address in from.","type":"string","minLength":1,"maxLength":254},"password":{"description":"SMTP password. Default: no login.","type":"object","additionalProperties":false,"required":["secret","key"],"properties":{"secret":{"description":"Name of a secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the secret.","type":"string","minLength":1,"maxLength":253}}},"authority":{"description":"CA certificates in PEM to trust instead of the node's.","type":"string","minLength":1,"maxLength":65536},"private":{"description":"Allows the server to be this node or on a private network. Needs permission to use the node's network.","type":"boolean","default":false}}},"heartbeat":{"description":"Sends GET requests to an outside monitor, which reports when they stop.","type":"object","additionalProperties":false,"required":["url"],"properties":{"url":{"description":"An https or http URL, or a reference to a secret that holds one.","oneOf":[{"type":"string","minLength":1,"maxLength":4096},{"type":"object","additionalProperties":false,"required":["secret","key"],"properties":{"secret":{"description":"Name of a secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the secret.","type":"string","minLength":1,"maxLength":253}}}]},"token":{"description":"Sent as Authorization: Bearer.","type":"object","additionalProperties":false,"required":["secret","key"],"properties":{"secret":{"description":"Name of a secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the secret.","type":"string","minLength":1,"maxLength":253}}},"every":{"description":"Interval between requests, from 1s to 24h.","type":["string","number"],"format":"duration","default":"1m"},"authority":{"description":"CA certificates in PEM to trust instead of the node's.","type":"string","minLength":1,"maxLength":65536},"private":{"description":"Allows the server to be this node or on a private network. Needs permission to use the node's network.","type":"boolean","default":false}}}}}"##)
    /// Notifies a webhook or email address when the owner's resources have problems, and when they are resolved.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(watch: V1.Alert.Spec.Watch? = nil, stopped: Bool? = nil, when: V1.Alert.Spec.When? = nil, console: String? = nil, groupWait: JSON? = nil, repeat: JSON? = nil, webhook: V1.Alert.Spec.Webhook? = nil, mail: V1.Alert.Spec.Mail? = nil, heartbeat: V1.Alert.Spec.Heartbeat? = nil) {
        object = [:]
        object.add("watch", watch)
        object.add("stopped", stopped)
        object.add("when", when)
        object.add("console", console)
        object.add("groupWait", groupWait)
        object.add("repeat", `repeat`)
        object.add("webhook", webhook)
        object.add("mail", mail)
        object.add("heartbeat", heartbeat)
      }
      public enum Field: String, CaseIterable, Sendable { case watch, stopped, when, console, groupWait, `repeat`, webhook, mail, heartbeat }
      /// Resources to watch, which must match every field. Default: all of the owner's resources.
      public var watch: V1.Alert.Spec.Watch? { get { object.value("watch") } set { object.set("watch", newValue) } }
      /// Sends no notifications and no heartbeats. Problems that are still firing are sent once the field is removed.
      public var stopped: Bool? { get { object.value("stopped") } set { object.set("stopped", newValue) } }
      /// Conditions that fire the alert. Only the listed rules apply.
      public var when: V1.Alert.Spec.When { get { object.value("when", or: ["notReady": "2m", "failed": true, "restarts": [:], "outOfMemory": true, "rolledBack": true]) } set { object.set("when", newValue) } }
      /// URL at which recipients reach the console, for links. Default: the daemon's address.
      public var console: String? { get { object.value("console") } set { object.set("console", newValue) } }
      /// How long to wait for more changes before sending a notification, and the minimum time between notifications.
      public var groupWait: Duration { object.value("groupWait", or: "30s") }
      /// Interval at which a notification is repeated while the alert is firing; at least 1m. Default: never.
      public var `repeat`: Duration? { object.value("repeat") }
      /// Sends notifications in POST requests.
      public var webhook: V1.Alert.Spec.Webhook? { get { object.value("webhook") } set { object.set("webhook", newValue) } }
      /// Sends notifications by SMTP.
      public var mail: V1.Alert.Spec.Mail? { get { object.value("mail") } set { object.set("mail", newValue) } }
      /// Sends GET requests to an outside monitor, which reports when they stop.
      public var heartbeat: V1.Alert.Spec.Heartbeat? { get { object.value("heartbeat") } set { object.set("heartbeat", newValue) } }
      public struct Watch: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(owners: [String]? = nil, kinds: [String]? = nil, names: [String]? = nil, selector: String? = nil) {
          object = [:]
          object.add("owners", owners)
          object.add("kinds", kinds)
          object.add("names", names)
          object.add("selector", selector)
        }
        public enum Field: String, CaseIterable, Sendable { case owners, kinds, names, selector }
        /// Owners whose resources are watched, or * for all. Only for administrators. Default: the alert's owner.
        public var owners: [String] { get { object.value("owners", or: nil) } set { object.set("owners", newValue) } }
        /// Resource kinds, such as Process or Job. Store, Token, JoinToken and Certificate are accepted too.
        public var kinds: [String] { get { object.value("kinds", or: nil) } set { object.set("kinds", newValue) } }
        /// Names, or prefixes followed by *, such as shop/*.
        public var names: [String] { get { object.value("names", or: nil) } set { object.set("names", newValue) } }
        /// Label selector, such as tier=web,env!=test.
        public var selector: String? { get { object.value("selector") } set { object.set("selector", newValue) } }
      }
      public struct When: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(notReady: JSON? = nil, failed: Bool? = nil, restarts: V1.Alert.Spec.When.Restarts? = nil, outOfMemory: Bool? = nil, rolledBack: Bool? = nil, expiring: JSON? = nil, votes: Bool? = nil, phase: V1.Alert.Spec.When.Phase? = nil) {
          object = [:]
          object.add("notReady", notReady)
          object.add("failed", failed)
          object.add("restarts", restarts)
          object.add("outOfMemory", outOfMemory)
          object.add("rolledBack", rolledBack)
          object.add("expiring", expiring)
          object.add("votes", votes)
          object.add("phase", phase)
        }
        public enum Field: String, CaseIterable, Sendable { case notReady, failed, restarts, outOfMemory, rolledBack, expiring, votes, phase }
        /// Fires when a resource that should be ready has not been ready for this long. For administrators, that includes an unreachable node and etcd without a quorum.
        public var notReady: Duration? { object.value("notReady") }
        /// Fires when the phase is Failed or Error, when a job's last run failed with no retry left, or when a swarm is overridden.
        public var failed: Bool? { get { object.value("failed") } set { object.set("failed", newValue) } }
        /// Fires when a resource restarts repeatedly.
        public var restarts: V1.Alert.Spec.When.Restarts? { get { object.value("restarts") } set { object.set("restarts", newValue) } }
        /// Fires when a resource was OOM-killed in the last 10 minutes.
        public var outOfMemory: Bool? { get { object.value("outOfMemory") } set { object.set("outOfMemory", newValue) } }
        /// Fires when a new version failed and was rolled back.
        public var rolledBack: Bool? { get { object.value("rolledBack") } set { object.set("rolledBack", newValue) } }
        /// Fires when a token or certificate expires within this time, such as 14d.
        public var expiring: Duration? { object.value("expiring") }
        /// Fires when an initiative of a swarm waits for people, is about to expire, has expired or has failed.
        public var votes: Bool? { get { object.value("votes") } set { object.set("votes", newValue) } }
        /// Fires when a resource stays in certain phases.
        public var phase: V1.Alert.Spec.When.Phase? { get { object.value("phase") } set { object.set("phase", newValue) } }
        public struct Restarts: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(count: Int64? = nil, within: JSON? = nil) {
            object = [:]
            object.add("count", count)
            object.add("within", within)
          }
          public enum Field: String, CaseIterable, Sendable { case count, within }
          /// Minimum number of restarts.
          public var count: Int64 { get { object.value("count", or: 3) } set { object.set("count", newValue) } }
          /// Time window for the count. The alert resolves after this long without a restart.
          public var within: Duration { object.value("within", or: "10m") }
        }
        public struct Phase: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(in: [String], for: JSON? = nil) {
            object = [:]
            object.add("in", `in`)
            object.add("for", `for`)
          }
          public enum Field: String, CaseIterable, Sendable { case `in`, `for` }
          /// Phases, such as Stopped or Running.
          public var `in`: [String] { get { object.value("in", or: nil) } set { object.set("in", newValue) } }
          /// How long the resource must stay in them.
          public var `for`: Duration { object.value("for", or: 0) }
        }
      }
      public struct Webhook: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(url: TextOr<V1.Alert.Spec.Webhook.Url>, token: V1.Alert.Spec.Webhook.Token? = nil, format: V1.Alert.Spec.Webhook.Format? = nil, authority: String? = nil, private: Bool? = nil) {
          object = [:]
          object.add("url", url)
          object.add("token", token)
          object.add("format", format)
          object.add("authority", authority)
          object.add("private", `private`)
        }
        public enum Field: String, CaseIterable, Sendable { case url, token, format, authority, `private` }
        /// An https or http URL, or a reference to a secret that holds one.
        public var url: TextOr<V1.Alert.Spec.Webhook.Url> { get { object.value("url", or: nil) } set { object.set("url", newValue) } }
        /// Sent as Authorization: Bearer.
        public var token: V1.Alert.Spec.Webhook.Token? { get { object.value("token") } set { object.set("token", newValue) } }
        /// auto: the format of the service that the URL belongs to, or else alertmanager. alertmanager: the body of Prometheus Alertmanager's webhook, plus a text field. text: only the text field. slack, discord, teams, ntfy: a message for that service.
        public var format: V1.Alert.Spec.Webhook.Format { get { object.value("format", or: "auto") } set { object.set("format", newValue) } }
        /// CA certificates in PEM to trust instead of the node's.
        public var authority: String? { get { object.value("authority") } set { object.set("authority", newValue) } }
        /// Allows the server to be this node or on a private network. Needs permission to use the node's network.
        public var `private`: Bool { get { object.value("private", or: false) } set { object.set("private", newValue) } }
        public struct Url: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(secret: String, key: String) {
            object = [:]
            object.add("secret", secret)
            object.add("key", key)
          }
          public enum Field: String, CaseIterable, Sendable { case secret, key }
          /// Name of a secret.
          public var secret: String { get { object.value("secret", or: nil) } set { object.set("secret", newValue) } }
          /// Key within the secret.
          public var key: String { get { object.value("key", or: nil) } set { object.set("key", newValue) } }
        }
        public typealias Token = V1.Alert.Spec.Webhook.Url
        public enum Format: String, StringEnum {
          case auto = "auto"
          case alertmanager = "alertmanager"
          case text = "text"
          case slack = "slack"
          case discord = "discord"
          case teams = "teams"
          case ntfy = "ntfy"
        }
      }
      public struct Mail: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(server: String, from: String, to: TextOr<[String]>, tls: V1.Alert.Spec.Mail.Tls? = nil, username: String? = nil, password: V1.Alert.Spec.Mail.Password? = nil, authority: String? = nil, private: Bool? = nil) {
          object = [:]
          object.add("server", server)
          object.add("from", from)
          object.add("to", to)
          object.add("tls", tls)
          object.add("username", username)
          object.add("password", password)
          object.add("authority", authority)
          object.add("private", `private`)
        }
        public enum Field: String, CaseIterable, Sendable { case server, from, to, tls, username, password, authority, `private` }
        /// HOST or HOST:PORT. The default port depends on tls: 587 for starttls, 465 for implicit, 25 for none.
        public var server: String { get { object.value("server", or: nil) } set { object.set("server", newValue) } }
        /// Address of the sender.
        public var from: String { get { object.value("from", or: nil) } set { object.set("from", newValue) } }
        /// One or more recipient addresses.
        public var to: TextOr<[String]> { get { object.value("to", or: nil) } set { object.set("to", newValue) } }
        /// starttls: required after the greeting. implicit: from the first byte. none: no encryption, and no login.
        public var tls: V1.Alert.Spec.Mail.Tls { get { object.value("tls", or: "starttls") } set { object.set("tls", newValue) } }
        /// SMTP user name. Default: the address in from.
        public var username: String? { get { object.value("username") } set { object.set("username", newValue) } }
        /// SMTP password. Default: no login.
        public var password: V1.Alert.Spec.Mail.Password? { get { object.value("password") } set { object.set("password", newValue) } }
        /// CA certificates in PEM to trust instead of the node's.
        public var authority: String? { get { object.value("authority") } set { object.set("authority", newValue) } }
        /// Allows the server to be this node or on a private network. Needs permission to use the node's network.
        public var `private`: Bool { get { object.value("private", or: false) } set { object.set("private", newValue) } }
        public enum Tls: String, StringEnum {
          case starttls = "starttls"
          case implicit = "implicit"
          case none = "none"
        }
        public typealias Password = V1.Alert.Spec.Webhook.Url
      }
      public struct Heartbeat: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(url: TextOr<V1.Alert.Spec.Heartbeat.Url>, token: V1.Alert.Spec.Heartbeat.Token? = nil, every: JSON? = nil, authority: String? = nil, private: Bool? = nil) {
          object = [:]
          object.add("url", url)
          object.add("token", token)
          object.add("every", every)
          object.add("authority", authority)
          object.add("private", `private`)
        }
        public enum Field: String, CaseIterable, Sendable { case url, token, every, authority, `private` }
        /// An https or http URL, or a reference to a secret that holds one.
        public var url: TextOr<V1.Alert.Spec.Heartbeat.Url> { get { object.value("url", or: nil) } set { object.set("url", newValue) } }
        /// Sent as Authorization: Bearer.
        public var token: V1.Alert.Spec.Heartbeat.Token? { get { object.value("token") } set { object.set("token", newValue) } }
        /// Interval between requests, from 1s to 24h.
        public var every: Duration { object.value("every", or: "1m") }
        /// CA certificates in PEM to trust instead of the node's.
        public var authority: String? { get { object.value("authority") } set { object.set("authority", newValue) } }
        /// Allows the server to be this node or on a private network. Needs permission to use the node's network.
        public var `private`: Bool { get { object.value("private", or: false) } set { object.set("private", newValue) } }
        public typealias Url = V1.Alert.Spec.Webhook.Url
        public typealias Token = V1.Alert.Spec.Webhook.Url
      }
    }
    public static let kind = "Alert"
    /// Phases: Ready, Firing, Degraded, Stopped
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Alert.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, firing: Int64? = nil, problems: [V1.Alert.Status.Problem]? = nil, receivers: Members<V1.AlertReceiver>? = nil, heartbeat: V1.Alert.Status.Heartbeat? = nil) {
        object = [:]
        object.add("phase", phase)
        object.add("observedGeneration", observedGeneration)
        object.add("reason", reason)
        object.add("message", message)
        object.add("notice", notice)
        object.add("stillUsedBy", stillUsedBy)
        object.add("nextRetryAt", nextRetryAt)
        object.add("dataOn", dataOn)
        object.add("usage", usage)
        object.add("kubernetes", kubernetes)
        object.add("conditions", conditions)
        object.add("firing", firing)
        object.add("problems", problems)
        object.add("receivers", receivers)
        object.add("heartbeat", heartbeat)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, firing, problems, receivers, heartbeat }
      /// Such as Pending, Running, Failed, Terminating
      public var phase: String? { get { object.value("phase") } set { object.set("phase", newValue) } }
      /// The `metadata.generation` that this status reflects
      public var observedGeneration: Int64? { get { object.value("observedGeneration") } set { object.set("observedGeneration", newValue) } }
      /// One word in CamelCase, for programs
      public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
      public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// Only in the answer to a deletion: the first of the resources that still use it
      public var stillUsedBy: String? { get { object.value("stillUsedBy") } set { object.set("stillUsedBy", newValue) } }
      /// When a failed operation on the node will be retried
      public var nextRetryAt: Timestamp? { get { object.value("nextRetryAt") } set { object.set("nextRetryAt", newValue) } }
      /// The node on which its data has been created
      public var dataOn: String? { get { object.value("dataOn") } set { object.set("dataOn", newValue) } }
      /// Current usage while it is running; omitted in watches
      public var usage: V1.Alert.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var firing: Int64 { get { object.value("firing", or: 0) } set { object.set("firing", newValue) } }
      public var problems: [V1.Alert.Status.Problem] { get { object.value("problems", or: nil) } set { object.set("problems", newValue) } }
      public var receivers: Members<V1.AlertReceiver> { get { object.value("receivers", or: nil) } set { object.set("receivers", newValue) } }
      public var heartbeat: V1.Alert.Status.Heartbeat? { get { object.value("heartbeat") } set { object.set("heartbeat", newValue) } }
      public struct Usage: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(memory: Int64, cpu: Int64? = nil, pressure: Members<Double>? = nil) {
          object = [:]
          object.add("memory", memory)
          object.add("cpu", cpu)
          object.add("pressure", pressure)
        }
        public enum Field: String, CaseIterable, Sendable { case memory, cpu, pressure }
        /// Bytes
        public var memory: Int64 { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
        /// Thousandths of a core
        public var cpu: Int64? { get { object.value("cpu") } set { object.set("cpu", newValue) } }
        /// Percent of the last ten seconds in which some process waited for cpu, memory or io
        public var pressure: Members<Double> { get { object.value("pressure", or: nil) } set { object.set("pressure", newValue) } }
      }
      public struct Problem: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(owner: String? = nil, kind: String, name: String, rule: V1.Alert.Status.Problem.Rule, state: V1.Alert.Status.Problem.State, message: String, details: String? = nil, since: Timestamp, changedAt: Timestamp, until: Timestamp? = nil, told: Members<V1.Alert.Status.Problem.ToldValue>) {
          object = [:]
          object.add("owner", owner)
          object.add("kind", kind)
          object.add("name", name)
          object.add("rule", rule)
          object.add("state", state)
          object.add("message", message)
          object.add("details", details)
          object.add("since", since)
          object.add("changedAt", changedAt)
          object.add("until", until)
          object.add("told", told)
        }
        public enum Field: String, CaseIterable, Sendable { case owner, kind, name, rule, state, message, details, since, changedAt, until, told }
        /// Absent for the alert's own owner
        public var owner: String? { get { object.value("owner") } set { object.set("owner", newValue) } }
        public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        public var rule: V1.Alert.Status.Problem.Rule { get { object.value("rule", or: nil) } set { object.set("rule", newValue) } }
        public var state: V1.Alert.Status.Problem.State { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
        public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
        /// For a vote: what would change
        public var details: String? { get { object.value("details") } set { object.set("details", newValue) } }
        public var since: Timestamp { get { object.value("since", or: nil) } set { object.set("since", newValue) } }
        public var changedAt: Timestamp { get { object.value("changedAt", or: nil) } set { object.set("changedAt", newValue) } }
        /// When the problem resolves automatically
        public var until: Timestamp? { get { object.value("until") } set { object.set("until", newValue) } }
        /// What each receiver was last notified of. While the recipients of mail differ in that, each has its own entry, mail:ADDRESS.
        public var told: Members<V1.Alert.Status.Problem.ToldValue> { get { object.value("told", or: nil) } set { object.set("told", newValue) } }
        public enum Rule: String, StringEnum {
          case failed = "Failed"
          case notReady = "NotReady"
          case restarts = "Restarts"
          case outOfMemory = "OutOfMemory"
          case rolledBack = "RolledBack"
          case phase = "Phase"
          case diskPressure = "DiskPressure"
          case validation = "Validation"
          case vote = "Vote"
          case voteExpiring = "VoteExpiring"
          case voteFailed = "VoteFailed"
          case override = "Override"
          case noQuorum = "NoQuorum"
          case expiring = "Expiring"
          case expired = "Expired"
          case forbidden = "Forbidden"
          case test = "Test"
        }
        public enum State: String, StringEnum {
          case firing = "firing"
          case resolved = "resolved"
        }
        public typealias ToldValue = V1.Alert.Status.Problem.State
      }
      public struct Heartbeat: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(since: Timestamp, error: String? = nil) {
          object = [:]
          object.add("since", since)
          object.add("error", error)
        }
        public enum Field: String, CaseIterable, Sendable { case since, error }
        /// When the monitor began to accept heartbeats, or to fail
        public var since: Timestamp { get { object.value("since", or: nil) } set { object.set("since", newValue) } }
        /// Absent if the monitor accepted the last heartbeat
        public var error: String? { get { object.value("error") } set { object.set("error", newValue) } }
      }
    }
  }
}
