package io.topgun.node.gateway;

import io.topgun.protocol.Level;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Who serves: told to the client in WELCOME and STORE.
 *
 * @param level the highest that the cluster reaches now, and the one for who names none
 * @param nodes the addresses of the cluster's nodes now; none if there is only one
 * @param clocks the one by which a client is told the time, for the time of its HELLO
 */
record Host(
        String nodeId,
        long storeId,
        long incarnation,
        Supplier<Level> level,
        Supplier<List<String>> nodes,
        LongFunction<LongSupplier> clocks) {}
