// A model's text is untrusted: it becomes React elements, never HTML, and nothing in it is fetched.

import { marked } from "marked/lib/marked.esm.js";
import { Fragment, memo, ReactNode } from "react";

/** Some texts take the lexer more than linear time; longer ones than this stay plain. */
const charactersMax = 32_768;
const depthMax = 24;
const entities: Record<string, string> = { amp: "&", lt: "<", gt: ">", quot: '"', "#39": "'" };

/** The lexer has escaped these for HTML. */
const unescaped = (text: string) =>
  text.replace(/&(amp|lt|gt|quot|#39);/g, (all, name: string) => entities[name] ?? all);

function link(href: string, content: ReactNode): ReactNode {
  if (!/^(https?:\/\/|mailto:)/i.test(href)) return content;
  return <a href={href} title={href} target="_blank" rel="noopener noreferrer">{content}</a>;
}

function render(tokens: marked.Token[], depth: number): ReactNode {
  return tokens.map((token, index) => (
    <Fragment key={index}>{depth < depthMax ? element(token, depth) : token.raw}</Fragment>
  ));
}

function element(token: marked.Token, depth: number): ReactNode {
  const elements = (tokens: marked.Token[]) => render(tokens, depth + 1);
  switch (token.type) {
    case "space":
    case "def":
      return null;
    case "paragraph":
      return <p>{elements(token.tokens)}</p>;
    case "heading":
      // The outline of the page is not the model's to change.
      return <p className="heading">{elements(token.tokens)}</p>;
    case "code":
      return <pre>{token.text}</pre>;
    case "blockquote":
      return <blockquote>{elements(token.tokens)}</blockquote>;
    case "hr":
      return <hr />;
    case "br":
      return <br />;
    case "strong":
      return <strong>{elements(token.tokens)}</strong>;
    case "em":
      return <em>{elements(token.tokens)}</em>;
    case "del":
      return <del>{elements(token.tokens)}</del>;
    case "codespan":
      return <code>{unescaped(token.text)}</code>;
    case "link":
      return link(token.href, elements(token.tokens));
    case "image":
      return link(token.href, `[image: ${unescaped(token.text) || token.href}]`);
    case "escape":
      return unescaped(token.text);
    case "text":
      return "tokens" in token && token.tokens ? elements(token.tokens) : token.raw;
    case "list": {
      const items = token.items.map((item, index) => (
        <li key={index}>{item.task && (item.checked ? "[x] " : "[ ] ")}{elements(item.tokens)}</li>
      ));
      return token.ordered ? <ol start={Number(token.start)}>{items}</ol> : <ul>{items}</ul>;
    }
    case "table":
      return (
        <table>
          <thead>
            <tr>{token.header.map((cell, index) => <th key={index}>{elements(cell.tokens)}</th>)}</tr>
          </thead>
          <tbody>
            {token.rows.map((row, index) => (
              <tr key={index}>{row.map((cell, column) => <td key={column}>{elements(cell.tokens)}</td>)}</tr>
            ))}
          </tbody>
        </table>
      );
    default:
      return token.raw;
  }
}

function formatted(text: string): ReactNode {
  try {
    if (text.length <= charactersMax) return render(marked.lexer(text, { gfm: true, mangle: false }), 0);
  } catch {
    // Nested too deeply for the stack.
  }
  return <p>{text}</p>;
}

export const Markdown = memo(function Markdown({ text }: { text: string }) {
  return <div className="markdown">{formatted(text)}</div>;
});
