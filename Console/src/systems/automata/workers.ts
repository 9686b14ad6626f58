// Work that may take longer than a frame runs in a worker. A worker's script is the chunk of a module that is only ever
// imported dynamically and exports `import.meta.url`, since the content security policy allows no `blob:` scripts.

type Reply<Answer> = { answer: Answer } | { error: string };

/** Answers questions if this is a worker. */
export function serve<Question, Answer>(answer: (question: Question) => Answer | Promise<Answer>): void {
  if (typeof document !== "undefined") return;
  onmessage = async ({ data, ports: [port] }: MessageEvent<Question>) => {
    try {
      port.postMessage({ answer: await answer(data) });
    } catch (error) {
      port.postMessage({ error: error instanceof Error ? error.message : String(error) });
    }
  };
}

/** The worker starts with the first question. */
export function inWorker<Question, Answer>(
  load: () => Promise<{ url: string }>,
): (question: Question) => Promise<Answer> {
  let worker: Worker | undefined;
  return async (question) => {
    const { url } = await load();
    const asked = worker ??= new Worker(url, { type: "module" });
    const { port1, port2 } = new MessageChannel();
    const reply = await new Promise<Reply<Answer>>((resolve) => {
      asked.onerror = () => {
        worker = undefined;
        resolve({ error: "A script of the console cannot be loaded. Reload the page." });
      };
      port1.onmessage = ({ data }) => resolve(data);
      asked.postMessage(question, [port2]);
    });
    port1.close();
    if ("error" in reply) throw new Error(reply.error);
    return reply.answer;
  };
}
