"""An agent in five lines. Without a model it is scripted, and takes each line of a prompt as an order."""

from aether import Client

agent = Client().create_agent("scout", {"isolation": "cell"})
agent.write_file("notes.txt", "Buy milk\n")
print(*(event["text"] for event in agent.chat("read notes.txt") if event["type"] == "text_delta"), sep="")
print(agent.run(["wc", "-w", "notes.txt"]).stdout)
agent.delete()
