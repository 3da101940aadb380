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
