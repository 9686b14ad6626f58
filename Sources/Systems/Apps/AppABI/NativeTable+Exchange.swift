import AppFormat

extension NativeTable {
  /// Network, messages between apps, MQTT.
  static var exchange: [NativeFunction] {
    // Opening a connection is rate limited; transferring data is limited by buffers and the byte quota instead.
    let opening = Row(family: .network, capabilities: [.network], rate: .network)
    let stream = Row(family: .network, capabilities: [.network])
    let ipc = Row(family: .ipc, capabilities: [.ipc], rate: .ipc)
    let sending = Row(family: .mqtt, capabilities: [.mqtt], rate: .network)
    let inbox = Row(family: .mqtt, capabilities: [.mqtt])
    return [
      opening("net_open", "kind", "0 TCP, 1 UDP, 2 TLS. Returns a handle; −EMFILE if all are in use."),
      opening(
        "net_connect", "stream host$ port",
        "Starts connecting if the policy allows it, else −EACCES; an event reports the outcome."),
      opening("net_bind", "stream port", "Binds to a port that the policy allows."),
      opening("net_listen", "stream backlog", "Accepts connections; each arrives as an event with its handle."),
      stream("net_close", "stream", "Closes the stream and releases its ring buffers."),
      stream("net_tx_bind", "stream ring[]&", "Sends what the guest writes into this ring buffer."),
      stream("net_rx_bind", "stream ring[]&", "Writes received data into this ring buffer."),
      stream("net_tx_flush", "stream", "Sends what is in the ring buffer now; returns the number of bytes."),
      stream(
        "net_event_pop", "into[]=",
        "Reads the next event (4 bytes) and returns its type; 0 if there is none, and the event then has type 0."),
      stream(
        "net_get_ip", "into[]=", "The host's address as a string; needs at least 16 bytes; −ENODATA if there is none."),

      ipc(
        "msg_subscribe", "topic$", "Queues messages published to the topic; * matches one level, # all levels below."),
      ipc("msg_unsubscribe", "topic$", "Ends the subscription and drops its queue."),
      ipc(
        "msg_publish", "topic$ data[]", lengths: ["data": .message(1...4096)],
        "1 to 4,096 bytes, else −EMSGSIZE. Returns the number of subscribers reached; −EAGAIN if a lossless queue is full."
      ),
      ipc(
        "msg_recv", "topic$ into[]= timeout",
        "Waits for a message: −1 without limit, 0 not at all. Returns its length; −EAGAIN if there is none."),
      ipc("msg_try_recv", "topic$ into[]=", "The same without waiting."),
      ipc("msg_pending", "topic$", "Number of queued messages; −ENOENT if not subscribed."),

      sending(
        "mqtt_publish", "topic$ data[] qos retain", lengths: ["data": .message(0...65536)],
        "−ENODEV if there is no broker."),
      sending("mqtt_subscribe", "topic$", "Queues messages of the topic."),
      inbox(
        "mqtt_poll", "topic[]= into[]= timeout", "Reads the next message; returns its length, −EAGAIN if there is none."
      ),
      inbox("mqtt_connected", "", "1 or 0."),
      sending("ha_light_register", "id$ name$", "Announces a light to Home Assistant."),
      sending("ha_light_report", "id$ on brightness red green blue", "Reports the light's state."),
      inbox(
        "ha_light_poll", "id$ on[4]= brightness[4]= red[4]= green[4]= blue[4]= timeout",
        "Reads the requested state of the light and returns which fields it sets, as a sum: 1 on or off, 2 brightness, 4 colour; 0: "
          + "no request. The other fields are not written."),
    ]
  }
}
