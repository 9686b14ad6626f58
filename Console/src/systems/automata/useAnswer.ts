import { useEffect, useState } from "react";

export interface Answered<Question, Answer> {
  /** What the answer or error is for; it may be an earlier question. */
  question?: Question;
  answer?: Answer;
  error?: unknown;
}

/** Asks one question at a time, and skips those that are outdated before their turn. */
export function useAnswer<Question, Answer>(
  question: Question,
  ask: (question: Question) => Promise<Answer>,
): Answered<Question, Answer> {
  const [answered, setAnswered] = useState<Answered<Question, Answer>>({});
  const [queue] = useState(() => ({ last: Promise.resolve() }));
  useEffect(() => {
    let isOutdated = false;
    queue.last = queue.last.then(async () => {
      if (isOutdated) return;
      await ask(question).then(
        (answer) => setAnswered({ question, answer }),
        (error) => setAnswered({ question, error }),
      );
    });
    return () => void (isOutdated = true);
  }, [question]);
  return answered;
}
