"""The studio's analysis: findings, their paths in net and graph, options, and cancelling."""

from browser import PROJECT, console, expect, main, read, scenario, until, write


def open_table(node, user, count):
    """Imports a system of philosophers, and shows its analysis."""
    members = "".join(f"    {name}: {{source: philosopher.yaml}}\n" for name in ["ann", "bob", *map("p{}".format, range(count - 2))])
    files = [
        write(f"{node.folder}/table.yaml", f"system:\n  name: table\n  automata:\n{members}"),
        write(f"{node.folder}/philosopher.yaml", read(f"{PROJECT}/Examples/automata/philosopher.yaml") + "\n"),
    ]
    page = user.go("studio")
    # The draft that was open before has a file input and an Analysis tab too.
    expect(page.get_by_role("heading", name="Examples")).to_be_visible()
    page.locator("input[type=file]").set_input_files(files)
    expect(page.get_by_role("listbox", name="Graph")).to_be_focused()
    page.get_by_role("tab", name="Analysis").press("Enter")
    return page.get_by_role("tabpanel", name="Analysis")


def analyze(user, panel, **fields):
    user.press("Options", within=panel)
    for label, text in fields.items():
        user.page.get_by_role("dialog").get_by_label(label).fill(text)
    user.press("Analyze")


@scenario
def a_deadlock_is_found_and_played(node):
    with console(node) as user:
        page, panel = user.page, open_table(node, user, 2)
        findings, net = panel.get_by_role("table", name="Findings"), panel.get_by_role("img", name="Petri net")
        expect(findings.get_by_role("row", name="Free of deadlocks")).to_contain_text("holds")

        analyze(user, panel, Goals="bob.sleeping")
        expect(panel.get_by_role("alert")).to_contain_text("bob.sleeping")
        forks = "ann.first_fork=left\nann.second_fork=right\nbob.first_fork=right\nbob.second_fork=left"
        analyze(user, panel, Goals="bob.eating", Shared=forks)
        expect(findings.get_by_role("row", name="Free of deadlocks")).to_contain_text("fails")
        expect(panel).to_contain_text("ann is stuck in waiting: take_second needs right, held by bob.waiting")
        expect(net).to_have_accessible_name("Petri net of 8 places and 6 transitions; tokens in ann.waiting, bob.waiting")
        # The command that is shown finds the same.
        assert "FAILS    deadlock-free" in node.sh(page.get_by_role("contentinfo").locator("code").inner_text(), status=1)
        user.check()

        def shows(*states):
            expect(page.locator("[data-marks~=active] .graph-now")).to_have_text(list(states))

        shows("waiting", "waiting")
        user.press("Previous step", within=panel)
        shows("waiting", "thinking")
        user.press("At the start", within=panel)
        shows("thinking", "thinking")
        user.press("Goal: bob.eating", within=panel)
        panel.get_by_role("slider").press("Home")
        shows("thinking", "thinking")
        user.press("Play the path", within=panel)
        shows("thinking", "eating")
        user.press("Contention for left", within=panel)
        expect(panel.get_by_role("region", name="Chosen finding")).to_contain_text("waits for left, held by")
        user.press("Hide the panel")
        shows()

        # With forks for all, twenty philosophers have more markings than the limit, which takes minutes to reach.
        panel = open_table(node, user, 20)
        expect(panel.get_by_role("status")).to_contain_text("Explored")
        analyze(user, panel, Capacities="first_fork=20\nsecond_fork=20", Markings="10000000")
        expect(panel.get_by_role("status")).to_have_text("Analysing…")
        until(lambda: page.evaluate("1") and any("/worker-" in worker.url for worker in page.workers))
        user.press("Cancel", within=panel)
        expect(panel.get_by_role("status")).to_have_text("Cancelled; these findings are from before")
        until(lambda: page.evaluate("1") and not any("/worker-" in worker.url for worker in page.workers))


main()
