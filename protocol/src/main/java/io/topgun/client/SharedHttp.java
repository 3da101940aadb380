package io.topgun.client;

import java.net.http.HttpClient;
import java.time.Duration;

/** A client of the JDK for all of a process. An error on its one thread, as a moment without heap, ends it for good: then it is replaced. */
final class SharedHttp {
    private HttpClient client = HttpClient.newHttpClient();

    /** The one to use now. */
    synchronized HttpClient get() {
        if (hasEnded()) {
            client = HttpClient.newHttpClient();
        }
        return client;
    }

    /**
     * For when a request was not answered in time. Its other connections may have died, too, as behind a firewall that has forgotten them, and
     * would each take a request's time. What is on its way is still answered.
     */
    synchronized void retire(HttpClient used) {
        if (used.equals(client)) {
            client = HttpClient.newHttpClient();
            used.shutdown();
        }
    }

    /** This asks the thread, which may not have got to note its end for {@link HttpClient#isTerminated}. */
    private boolean hasEnded() {
        try {
            return client.awaitTermination(Duration.ZERO);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
