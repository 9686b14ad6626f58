// An agent in five lines. Without a model it is scripted, and takes each line of a prompt as an order.
import { connect } from "aether/node";

const agent = await connect().createAgent("scout", { isolation: "cell" });
await agent.writeFile("notes.txt", "Buy milk\n");
for await (const event of agent.chat("read notes.txt")) if (event.type === "text_delta") console.log(event.text);
console.log((await agent.run(["wc", "-w", "notes.txt"])).stdout);
await agent.delete();
