package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OriginsTest {
    private final Origins origins = new Origins(List.of("https://app.example.org"), false);

    private static HttpHeaders headers(String host, String origin) {
        return new DefaultHttpHeaders().add(HttpHeaderNames.HOST, host).add(HttpHeaderNames.ORIGIN, origin);
    }

    @ParameterizedTest
    @CsvSource({"a.example.org, true", "all.example.org, false"})
    void shouldKnowItsOwnAddressBehindAProxyThatAsksByAnother(String asked, boolean isOwn) {
        HttpHeaders headers =
                new DefaultHttpHeaders().add("Host", "127.0.0.1:8080").add("X-Forwarded-Host", asked);
        assertEquals(isOwn, Origins.isAskedAt("https://a.example.org", headers));
    }

    @Test
    void shouldLetAPageOfANewNodeInHoweverManyThereWere() {
        IntStream.rangeClosed(0, 2_000).forEach(node -> origins.add("http://node" + node));
        assertTrue(origins.allow(headers("10.0.0.2:8080", "http://node2000")));
        assertFalse(origins.allow(headers("10.0.0.2:8080", "http://node0")));
    }

    @ParameterizedTest
    @CsvSource({
        "http://10.0.0.1:8080, http://10.0.0.1:8080",
        "http://10.0.0.1:80, http://10.0.0.1",
        "https://A.example.org/, https://a.example.org",
        "https://a.example.org:443, https://a.example.org",
        "https://a.example.org:8443/, https://a.example.org:8443",
        "http://[2001:db8::80]:80, http://[2001:db8::80]",
        "http://127.0.0.1:8080, http://localhost:8080",
        "http://127.0.0.1:80, http://localhost",
    })
    void shouldLetAPageOfAnotherNodeIn(String node, String page) {
        assertFalse(origins.allow(headers("10.0.0.2:8080", page)));
        origins.add(node);
        assertTrue(origins.allow(headers("10.0.0.2:8080", page)));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:8080, https://app.example.org, true",
        "127.0.0.1:8080, http://127.0.0.1:8080, true",
        "localhost:80, http://localhost, true",
        "127.0.0.1:8080, http://127.0.0.1:8081, false",
        "127.0.0.1:8080, https://evil.example, false",
        "127.0.0.1:8080, null, false",
        "evil.example:8080, http://evil.example:8080, false",
    })
    void shouldLetOnlyItsOwnPageAndThoseAllowedIn(String host, String page, boolean isAllowed) {
        assertEquals(isAllowed, origins.allow(headers(host, page)));
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:3000, http://localhost:3000, true",
        "localhost:3000, http://localhost:3001, false",
        "evil.example:3000, http://evil.example:3000, false",
    })
    void shouldLetThePageOfAProxyInThatAsksByTheNameOfTheNode(String asked, String page, boolean isAllowed) {
        HttpHeaders headers = headers("127.0.0.1:8080", page).add("X-Forwarded-Host", asked);
        assertEquals(isAllowed, origins.allow(headers));
    }
}
