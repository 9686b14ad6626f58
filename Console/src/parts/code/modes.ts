import CodeMirror from "codemirror";
import "codemirror/mode/javascript/javascript";
import "codemirror/mode/lua/lua";
import "codemirror/mode/yaml/yaml";

export type Language = "yaml" | "lua" | "json" | "text";

interface State {
  yaml: object;
  lua: object;
  /** Column of the key whose block of Lua is open. */
  blockColumn?: number;
  /** Column at which Lua begins in this line. */
  luaFrom: number;
}

const keyAndValue = /^([\s-]*)([\w-]+):\s+(\S)/;

/** YAML in which the values of some keys are Lua. */
function yamlWithLua(config: CodeMirror.EditorConfiguration, fields: readonly string[]): CodeMirror.Mode<State> {
  const yaml = CodeMirror.getMode(config, "yaml") as CodeMirror.Mode<object>;
  const lua = CodeMirror.getMode(config, "lua") as CodeMirror.Mode<object>;
  const start = (mode: CodeMirror.Mode<object>) => mode.startState?.() ?? {};

  function beginLine(stream: CodeMirror.StringStream, state: State) {
    state.luaFrom = 0;
    if (state.blockColumn !== undefined && (stream.indentation() > state.blockColumn || !stream.string.trim())) return;
    state.blockColumn = undefined;
    state.luaFrom = Infinity;
    const [whole, indent = "", key = "", first = ""] = keyAndValue.exec(stream.string) ?? [];
    if (!whole || !fields.includes(key)) return;
    state.lua = start(lua);
    if ("|>".includes(first)) state.blockColumn = indent.length;
    else if (!"\"'{[#".includes(first)) state.luaFrom = whole.length - 1;
  }

  return {
    startState: () => ({ yaml: start(yaml), lua: start(lua), luaFrom: Infinity }),
    copyState: (state) => ({ ...state, yaml: { ...state.yaml }, lua: { ...state.lua } }),
    token(stream, state) {
      if (stream.sol()) beginLine(stream, state);
      return stream.pos >= state.luaFrom ? lua.token(stream, state.lua) : yaml.token(stream, state.yaml);
    },
    lineComment: "#",
  };
}

CodeMirror.defineMode("yaml-lua", (config, options: { fields: string[] }) => yamlWithLua(config, options.fields));

export function modeOf(language: Language, luaFields: readonly string[] = []) {
  if (language === "yaml" && luaFields.length > 0) return { name: "yaml-lua", fields: luaFields };
  return { yaml: "yaml", lua: "lua", json: "application/json", text: "text/plain" }[language];
}
