"""The overview, and what every kind has."""

from browser import PROJECT, console, expect, main, same, scenario


@scenario
def overview(node):
    with console(node) as user:
        page = user.page
        expect(page.get_by_text("Nothing runs yet")).to_be_visible()
        user.check()

        node.apply("Cell", "shop")
        node.apply("Process", "shop/api", command=["sleep", "999"])
        node.apply("Process", "shop/worker", command=["sleep", "999"], restart={"policy": "never"})
        node.sh(f"aether apply -f {PROJECT}/Examples/automata/thermostat.yaml")
        rows = page.get_by_role("table", name="Workloads").get_by_role("row")
        expect(rows).to_have_count(5)
        expect(page.get_by_text("Nothing is wrong")).to_be_visible()
        node.sh("aether exec shop -- pkill -KILL -nx sleep")
        expect(rows.nth(1)).to_contain_text("shop/worker")
        expect(rows.nth(1)).to_contain_text("Failed")
        user.check()

        page.keyboard.press("/")
        page.keyboard.type("failed")
        expect(rows).to_have_count(2)
        page.get_by_role("group", name="Workloads").press("ArrowDown")
        page.keyboard.press("Enter")
        expect(page.get_by_role("table", name="Events")).to_contain_text("Running to Failed")
        user.command("aether describe process shop/worker")
        page.emulate_media(color_scheme="dark")
        user.check()

        node.kill()
        expect(page.get_by_text("The daemon does not answer. Showing")).to_be_visible()
        node.start()
        expect(page.get_by_role("contentinfo")).to_contain_text("Live")

        page.keyboard.press("Control+k")
        page.keyboard.type("cell shop")
        user.check()
        page.keyboard.press("Enter")
        user.press("Delete")
        expect(page.get_by_role("dialog")).to_contain_text("aether delete cell shop")
        page.keyboard.press("Enter")
        expect(page.get_by_text("No cells yet")).to_be_visible()
        same(node.get("processes")["items"], [])
        page.set_viewport_size({"width": 390, "height": 800})
        user.check()


main()
