"""Machines: one is booted, and cloned."""

from browser import console, expect, main, same, scenario, until
from guests import inside, status


@scenario
def machines(node):
    with console(node, machines={"spares": 0}) as user:
        page = user.go("machines")
        dialog, body = page.get_by_role("dialog"), page.get_by_role("main")

        def reaches(phase, name="dev"):
            node.sh(f"aether wait machine {name} --for phase={phase} --timeout 170s")

        user.press("New")
        page.get_by_label("Name", exact=True).fill("dev")
        page.get_by_label("Memory").fill("256Mi")
        page.get_by_label("Command", exact=True).fill("echo it boots; sleep 9999")
        expect(dialog).to_contain_text(
            "aether machine run -d --name dev --memory 256Mi -- sh -c 'echo it boots; sleep 9999'"
        )
        user.check()
        user.press("Create")
        expect(body.get_by_role("region", name="Cost")).to_contain_text("256 MiB")
        reaches("Running")
        expect(body.get_by_role("region", name="Cost")).not_to_contain_text("–")
        user.check()
        user.press("Logs", "link")
        expect(body.get_by_role("log")).to_contain_text("it boots")

        for tab, line in [("Terminal", "echo typed >/mine"), ("Console", "echo serial-$((6 * 7))")]:
            user.press(tab, "link")
            expect(
                page.get_by_label("Serial console of dev" if tab == "Console" else "Terminal of dev")
            ).to_be_focused()
            page.keyboard.type(f"\n{line}\n")
            until(
                lambda tab=tab: (
                    "serial-42" in node.sh("aether machine logs dev --console")
                    if tab == "Console"
                    else inside(node, "dev", "cat /mine || true") == "typed"
                )
            )
        user.press("Logs", "link")
        page.get_by_label("Source").select_option("Console")
        expect(body.get_by_role("log")).to_contain_text("serial-42")

        user.press("Resize")
        page.get_by_label("Memory").fill("512Mi")
        page.keyboard.press("Enter")
        expect(dialog.get_by_role("alert")).to_contain_text("Allow a reboot")
        user.check()
        page.get_by_label("Memory").fill("224Mi")
        page.keyboard.press("Enter")
        user.command("aether machine resize dev --memory 224Mi --cpus 1")
        node.sh("aether wait machine dev --for condition=Updated --timeout 170s")
        same(status(node, "dev")["booted"]["memory"], 256 << 20)

        for action, phase in [("Pause", "Paused"), ("Resume", "Running"), ("Hibernate", "Hibernated")]:
            user.press(action)
            reaches(phase)
        user.press("Terminal", "link")
        expect(body).to_contain_text("Wake it to connect")
        user.press("Snapshots", "link")
        user.press("Take a snapshot")
        user.type_in_dialog("base\n")
        expect(body.get_by_role("table", name="Snapshots")).to_contain_text("Ready")
        user.check()
        user.press("Wake")
        reaches("Running")

        user.press("Clone")
        dialog.get_by_label("Name").fill("twin")
        page.keyboard.press("Enter")
        expect(page.get_by_role("heading", level=1)).to_contain_text("twin")
        reaches("Running", "twin")
        same(inside(node, "twin", "cat /mine"), "typed")
        user.press("twin-base", "link")
        expect(body.get_by_role("table", name="Clones")).to_contain_text("twin")
        user.check()


main()
