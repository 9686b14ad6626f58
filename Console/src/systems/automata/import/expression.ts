import type { Chart, ChartVariable } from "./chart";

export interface Expression {
  lua: string;
  type: ChartVariable["type"];
}

const token = /\d+(?:\.\d+)?|[\w$]+|"[^"\\\n]*"|'[^'\\\n]*'|[=!]==?|[<>]=|&&|\|\||\S/g;
const levels = [["||"], ["&&"], ["==", "===", "!=", "!=="], ["<", "<=", ">", ">="], ["+", "-"], ["*", "/", "%"]];
const tokensMax = 200;

/** In JavaScript 0 and the empty string are false; in Lua they are true. */
export function truth({ lua, type }: Expression): string {
  return type === "bool" ? lua : `(${lua} ~= ${type === "string" ? '""' : "0"})`;
}

function combined(left: Expression, operator: string, right: Expression): Expression | undefined {
  if (operator === "||" || operator === "&&") {
    return { lua: `${truth(left)} ${operator === "||" ? "or" : "and"} ${truth(right)}`, type: "bool" };
  }
  // JavaScript converts operands of different types by rules that Lua does not have.
  if (left.type !== right.type) return undefined;
  const infix = (word: string, type: Expression["type"]) => ({ lua: `${left.lua} ${word} ${right.lua}`, type });
  if (/^[=!]=/.test(operator)) return infix(operator.startsWith("=") ? "==" : "~=", "bool");
  if (left.type === "bool") return undefined;
  if (/^[<>]/.test(operator)) return infix(operator, "bool");
  if (left.type === "string") return operator === "+" ? infix("..", "string") : undefined;
  return operator === "%" ? { lua: `math.fmod(${left.lua}, ${right.lua})`, type: "double" } : infix(operator, "double");
}

/** Translates JavaScript made of literals, declared variables and operators; undefined for anything else. */
export function translated(source: string, chart: Chart): Expression | undefined {
  const tokens = [...source.match(token) ?? []];
  function operand(): Expression | undefined {
    const word = tokens.shift() ?? "";
    if (/^\d+(\.\d+)?$/.test(word)) return { lua: word, type: "double" };
    if (/^["']./.test(word)) return { lua: word, type: "string" };
    if (word === "true" || word === "false") return { lua: word, type: "bool" };
    if (word === "(") {
      const inner = expression(0);
      return inner && tokens.shift() === ")" ? { ...inner, lua: `(${inner.lua})` } : undefined;
    }
    if (word === "!" || word === "-") {
      const inner = operand();
      if (inner && word === "!") return { lua: `not ${truth(inner)}`, type: "bool" };
      return inner?.type === "double" && !inner.lua.startsWith("-") ? { ...inner, lua: `-${inner.lua}` } : undefined;
    }
    const variable = chart.variables.get(word);
    return variable && { lua: variable.name, type: variable.type };
  }
  function expression(level: number): Expression | undefined {
    const operators = levels[level];
    if (!operators) return operand();
    let left = expression(level + 1);
    while (left && operators.includes(tokens[0] ?? "")) {
      const operator = tokens.shift() ?? "";
      const right = expression(level + 1);
      // Lua has one precedence for all comparisons.
      const nested = level === 2 && right && /[<>]/.test(right.lua) ? { ...right, lua: `(${right.lua})` } : right;
      left = nested && combined(left, operator, nested);
    }
    return left;
  }
  const result = tokens.length <= tokensMax ? expression(0) : undefined;
  return tokens.length === 0 ? result : undefined;
}
