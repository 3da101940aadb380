package io.topgun.node.commands;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** The command {@code status}: prints who is in the cluster and has what; exit code 0, 1 if no node answers, 2 if misused. */
public final class StatusCommand {
    private static final String USAGE = "usage: topgun status [--url URL] [--json]\n";
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private StatusCommand() {}

    /** Runs the command with the arguments behind its name; returns the exit code. */
    public static int run(List<String> args) {
        PrintStream err = System.err;
        String url = NodeRequest.URL;
        boolean json = false;
        for (int i = 0; i < args.size(); i++) {
            if (args.get(i).equals("--json")) {
                json = true;
            } else if (args.get(i).equals("--url") && i + 1 < args.size()) {
                url = args.get(++i);
            } else {
                err.print("topgun status: not understood: " + args.get(i) + "\n" + USAGE);
                return 2;
            }
        }
        if (!NodeRequest.isAddress("status", url)) {
            return 2;
        }
        try {
            URI route = NodeRequest.route(url, "/status" + (json ? "?format=json" : ""));
            return NodeRequest.print(new NodeRequest("GET", route, PATIENCE).send());
        } catch (IOException | IllegalArgumentException e) {
            err.println("topgun status: no answer from " + url + ": " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 1;
    }
}
