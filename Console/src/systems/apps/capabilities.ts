// What each capability allows, and the other names that manifests use for them (docs/reference/apps.md).

const ordinary = {
  "display.write": "Draw on the screen",
  "input.read": "Read the buttons and the dial",
  "input.write": "Nothing on this node: no function needs it",
  "sensor.read": "Read sensors",
  "storage.read": "Read and list its own stored files",
  "fs.read": "Read its own files and folders",
  "gpio.read": "Read pins",
  "gpio.write": "Drive pins",
  "timer": "Measure time with timers",
  "uart": "Use serial ports",
  "i2c": "Read and write I2C devices",
  "pwm": "Drive PWM channels",
  "adc": "Read analogue inputs",
  "app.control": "Start, stop and list your other apps",
  "app.switch": "End itself and start another app",
  "app.info": "List your apps and their states",
  "ipc": "Exchange messages with your other apps, and take commands",
  "memory": "Allocate memory through the host, within its quota",
  "power.read": "Read the battery and the power mode",
  "rtc.read": "Read the clock",
  "rtc.write": "Set its own clock and alarm",
  "ai.infer": "Load and run models",
  "ble.scan": "Scan for Bluetooth devices",
  "ble.spam": "Flood Bluetooth with advertisements; this node refuses that",
  "sync": "Nothing on this node: no function needs it",
};

const privileged = {
  "storage.write": "Write and delete its own stored files",
  "fs.write": "Write and delete its own files and folders",
  "settings": "Read and keep its own settings",
  "network": "Open network connections, and listen for them",
  "mqtt": "Publish and subscribe at the node's MQTT broker",
  "crypto": "Hash, encrypt, sign and make keys",
  "hid": "Act as keyboard, mouse and gamepad",
  "ble": "Advertise and offer Bluetooth services",
  "power.control": "Sleep, and choose what wakes it",
  "wdt": "Feed the watchdog",
  "ota.trigger": "Update the node's daemon, and roll it back",
  "rf.transceive": "Send and receive by radio",
  "wifi.inject": "Scan Wi-Fi and send raw frames",
  "matter": "Commission and control Matter devices",
  "mesh": "Send messages and apps over a mesh",
};

const meanings = new Map(Object.entries({ ...ordinary, ...privileged }));
const all = [...meanings.keys()];

const otherNames = new Map(Object.entries({
  "*": all,
  "bt.*": ["ble", "hid", "ble.scan", "ble.spam"],
  "hw.*": ["timer", "uart", "i2c", "pwm"],
  "display.read": ["display.write"],
  "bt.shell": ["ble"],
  "memory.alloc": ["memory"],
  "network.connect": ["network"],
  "network.use": ["network"],
  "settings.read": ["settings"],
  "settings.write": ["settings"],
}));
for (
  const prefix of "display input sensor rf storage gpio network power fs rtc settings matter mqtt mesh sync".split(" ")
) {
  otherNames.set(`${prefix}.*`, all.filter((name) => name.split(".")[0] === prefix));
}

export const allows = (name: string): string => meanings.get(name) ?? "Unknown to this console";

export const isPrivileged = (name: string): boolean => name in privileged;

/** The capabilities that names of a manifest stand for. Unknown names give nothing, as on the node. */
export function expand(names: string[]): string[] {
  const found = new Set(names.flatMap((name) => otherNames.get(name) ?? [name]));
  return all.filter((name) => found.has(name));
}
