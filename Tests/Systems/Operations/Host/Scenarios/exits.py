"""The programs end with their own status, whatever their other threads are doing at that moment."""

from node import main, read, same, scenario

# The dynamic loader then writes a line for each constructor and destructor of a library to trace.PID.
TRACED = "env LD_DEBUG=files LD_DEBUG_OUTPUT=trace"
# No host has this address, so the start fails at its last step, when all services are already at work.
FAILING_START = "aetherd run --root $PWD/state --listen 192.0.2.7:7443"


def assert_no_library_was_torn_down(node, pid):
    trace = read(f"{node.folder}/trace.{pid}")
    assert "calling init:" in trace, trace[-800:]
    assert "calling fini:" not in trace, trace[-800:]


@scenario
def no_library_is_torn_down_under_a_running_thread(node):
    failing = node.spawn(f"{TRACED} {FAILING_START} 2>>log")
    same(failing.wait(), 1)
    assert_no_library_was_torn_down(node, failing.pid)

    node.start(prefix=TRACED)
    client = node.spawn(f"{TRACED} aether get cells >>log 2>&1")
    same(client.wait(), 0)
    assert_no_library_was_torn_down(node, client.pid)

    node.daemon.terminate()
    same(node.daemon.wait(), 0)
    assert_no_library_was_torn_down(node, node.daemon.pid)


@scenario
def failed_starts_leave_the_state_and_the_workloads_intact(node):
    # The first start ends while it is still creating its databases.
    node.sh(FAILING_START, status=1)
    node.start()
    node.apply("Cell", "shop")
    command = ["sleep", f"{node.port}000"]
    node.apply("Process", "shop/main", command=command)
    find_workload = f"pgrep -xf '{' '.join(command)}'"
    pid = node.sh(find_workload)
    node.kill()

    for _ in range(5):
        result = node.result(FAILING_START)
        assert result.returncode == 1 and "the store is closed" not in result.stderr, result

    node.start()
    node.sh("aether wait process shop/main --for phase=Running")
    same(node.sh(find_workload), pid)
    assert "ERROR" not in read(f"{node.folder}/log")


@scenario
def output_that_cannot_be_written_fails_the_command(node):
    for program in ["aether", "aetherd"]:
        for arguments in ["--version", "--help", "completion bash", "__manual"]:
            assert node.sh(f"{program} {arguments}")
            node.refuses(f"{program} {arguments} >/dev/full", "cannot write the output")


@scenario
def a_restore_from_a_missing_directory_says_so(node):
    node.refuses(f"aetherd restore --root {node.root} missing", "there is no backup at missing")


main()
