// The names that scripts can use. A test compares the table with the globals of a running script.
import Automata
import JSON

func complete(_ request: Request) throws(Refusal) -> JSON {
  func entry(_ name: String, _ kind: String, _ detail: String, _ doc: String) -> JSON {
    ["name": .string(name), "kind": .string(kind), "detail": .string(detail), "doc": .string(doc)]
  }
  // A text that is being edited is often refused; the other names still help.
  let variables = ((try? request.automaton())?.variables ?? []).map { variable in
    entry(
      String(decoding: variable.name, as: UTF8.self), "variable", "\(variable.direction.word) \(variable.type.word)",
      String(decoding: variable.description, as: UTF8.self))
  }
  let known = library.split(separator: "\n").map { line in
    let (signature, doc) = (String(line.prefix { $0 != "|" }), String(line.drop { $0 != "|" }.dropFirst()))
    let name = String(signature.prefix { $0 != "(" })
    return entry(name, name == signature ? "constant" : "function", signature, doc)
  }
  return .array(variables + known + keywords.split(separator: " ").map { entry(String($0), "keyword", "", "") })
}

private let keywords =
  "and break do else elseif end false for function goto if in local nil not or repeat return then true until while"

private let library = """
  value(name)|Gives a variable.
  getInput(name)|Gives an input.
  setVal(name, v)|Writes an output or internal variable.
  emit(name, v)|Writes an output or internal variable.
  setOutput(name, v)|Writes an output.
  check(name)|Gives the change flag of a variable.
  changed(name)|Gives the change flag of a variable.
  log(level, text)|Writes a log line; levels: trace, debug, info, warn, error.
  print(...)|Writes a line of the trace.
  now()|Gives the engine's time in milliseconds.
  rand()|Gives a random number from 0 up to, but not including, 1.
  clamp(x, low, high)|Limits a number to a range; gives a float.
  silent(name)|Gives whether an input is silent; needs silent_after.
  localtime()|Gives year, month, day, hour, min, sec, weekday, yday and hours; needs time_zone.
  between(from, to)|Gives whether the local time is in a range, such as '22:00' to 'sunrise'; needs time_zone.
  daylight()|Gives whether the sun is up; needs time_zone and place.
  sunrise()|Gives today's sunrise in hours; needs time_zone and place.
  sunset()|Gives today's sunset in hours; needs time_zone and place.
  component(name)|Gives a driver of the device.
  gpio.mode(pin, mode)|Configures a pin of the device.
  gpio.write(pin, level)|Sets a pin of the device.
  gpio.read(pin)|Reads a pin of the device.
  pwm.attach(...)|Sets up a PWM channel of the device.
  pwm.write(...)|Sets the duty of a PWM channel.
  adc.read(pin)|Reads an analog input.
  adc.read_mv(pin)|Reads an analog input in millivolts.
  dac.write(pin, value)|Sets an analog output.
  i2c.open(...)|Opens an I2C bus of the device.
  i2c.scan(...)|Lists the addresses that answer on an I2C bus.
  assert(v, message)|Fails if v is false or nil.
  collectgarbage(option)|Collects; "count" gives the size of live objects.
  error(message, level)|Raises an error.
  getmetatable(v)|Gives the metatable of a value.
  setmetatable(t, metatable)|Sets the metatable of a table.
  ipairs(t)|Iterates over a list.
  pairs(t)|Iterates over all keys of a table.
  next(t, key)|Gives the key and value after a key.
  pcall(f, ...)|Calls a function and catches its error.
  xpcall(f, handler, ...)|Calls a function and passes its error to a handler.
  rawequal(a, b)|Compares without metamethods.
  rawget(t, key)|Reads without metamethods.
  rawset(t, key, v)|Writes without metamethods.
  rawlen(v)|Gives the length without metamethods.
  select(n, ...)|Gives the arguments from the nth on, or with "#" their number.
  tonumber(v, base)|Converts to a number; nil if it is none.
  tostring(v)|Converts to text.
  type(v)|Gives the name of a value's type.
  math.abs(x)|Gives the absolute value.
  math.ceil(x)|Rounds up.
  math.floor(x)|Rounds down.
  math.fmod(x, y)|Gives the remainder of a division that rounds towards zero.
  math.modf(x)|Gives the whole and the fractional part.
  math.max(x, ...)|Gives the largest number.
  math.min(x, ...)|Gives the smallest number.
  math.pow(x, y)|Gives x to the power of y.
  math.sqrt(x)|Gives the square root.
  math.exp(x)|Gives e to the power of x.
  math.log(x, base)|Gives the logarithm; natural by default.
  math.sin(x)|Gives the sine of an angle in radians.
  math.cos(x)|Gives the cosine of an angle in radians.
  math.tan(x)|Gives the tangent of an angle in radians.
  math.asin(x)|Gives the arc sine in radians.
  math.acos(x)|Gives the arc cosine in radians.
  math.atan(y, x)|Gives the arc tangent of y / x in radians.
  math.deg(x)|Converts radians to degrees.
  math.rad(x)|Converts degrees to radians.
  math.random(m, n)|Gives a random fraction, or a whole number from m to n.
  math.randomseed(x)|Has no effect: the run's seed decides.
  math.tointeger(x)|Converts to an integer; nil if it is not whole.
  math.type(x)|Gives "integer", "float" or nil.
  math.ult(m, n)|Compares two integers as unsigned.
  math.pi|The ratio of a circle's circumference to its diameter.
  math.huge|Infinity.
  math.maxinteger|The largest integer.
  math.mininteger|The smallest integer.
  string.byte(s, i, j)|Gives the bytes from i to j as numbers.
  string.char(...)|Makes text of bytes.
  string.find(s, pattern, start, plain)|Gives where a pattern first matches.
  string.format(format, ...)|Formats values, as in "%.1f".
  string.gmatch(s, pattern)|Iterates over the matches of a pattern.
  string.gsub(s, pattern, replacement, n)|Replaces the matches of a pattern.
  string.match(s, pattern, start)|Gives the captures of the first match.
  string.len(s)|Gives the length in bytes.
  string.lower(s)|Converts ASCII letters to lower case.
  string.upper(s)|Converts ASCII letters to upper case.
  string.rep(s, n, separator)|Repeats text.
  string.reverse(s)|Reverses the bytes.
  string.sub(s, i, j)|Gives the bytes from i to j.
  string.pack(format, ...)|Encodes values as bytes.
  string.packsize(format)|Gives the size of a packed format.
  string.unpack(format, s, start)|Decodes values from bytes.
  table.concat(list, separator, i, j)|Joins a list to text.
  table.insert(list, position, v)|Inserts a value; at the end without a position.
  table.remove(list, position)|Removes a value; the last without a position.
  table.move(from, first, last, position, to)|Copies a range of a list.
  table.pack(...)|Makes a list of the arguments, with their number in n.
  table.unpack(list, i, j)|Gives the values of a list.
  table.sort(list, before)|Sorts a list in place.
  utf8.char(...)|Makes text of code points.
  utf8.codepoint(s, i, j)|Gives the code points from byte i to j.
  utf8.codes(s)|Iterates over positions and code points.
  utf8.len(s, i, j)|Gives the number of code points.
  utf8.offset(s, n, i)|Gives the byte at which the nth code point starts.
  utf8.charpattern|The pattern of one code point.
  coroutine.create(f)|Makes a coroutine.
  coroutine.resume(co, ...)|Starts or continues a coroutine.
  coroutine.yield(...)|Suspends the running coroutine.
  coroutine.wrap(f)|Makes a coroutine that is resumed by calling it.
  coroutine.status(co)|Gives "running", "suspended", "normal" or "dead".
  coroutine.running()|Gives the running coroutine.
  coroutine.isyieldable()|Gives whether the running code can yield.
  coroutine.close(co)|Ends a coroutine.
  """
