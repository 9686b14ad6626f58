import type { Tone } from "@/data/status";
import { number } from "@/ui";
import "./devices.css";

/** Shares of a whole, with their counts in words. */
export function Bar({ total, parts }: { total: number; parts: [word: string, count: number, tone: Tone][] }) {
  const shown = parts.filter(([, count]) => count > 0);
  return (
    <span className="shares">
      <span className="bar" aria-hidden>
        {shown.map(([word, count, tone]) => (
          <span key={word} className={tone} style={{ width: `${count / total * 100}%` }} />
        ))}
      </span>
      <small>{shown.map(([word, count]) => `${number(count)} ${word}`).join(" · ") || "not begun"}</small>
    </span>
  );
}
