package io.topgun.node.gateway;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/** Netty bounds the bytes of a head, not its lines: one of four bytes takes twenty times as much of the heap, before any token is shown. */
final class FewHeaders implements HttpHeadersFactory {
    /** As Apache httpd and Tomcat have it. */
    private static final int LINES_MAX = 100;

    @Override
    public HttpHeaders newHeaders() {
        return new DefaultHttpHeaders() {
            @Override
            public HttpHeaders add(CharSequence name, Object value) {
                if (size() == LINES_MAX) {
                    throw new TooLongHttpHeaderException("More than " + LINES_MAX + " lines");
                }
                return super.add(name, value);
            }
        };
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
        return newHeaders();
    }
}
