package io.topgun.node.placement;

import static scala.jdk.javaapi.CollectionConverters.asJava;

import io.topgun.protocol.CborReader;
import io.topgun.protocol.CborWriter;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$State;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import scala.Tuple2;
import scala.collection.immutable.HashMap;
import scala.collection.immutable.Vector;
import scala.collection.immutable.VectorBuilder;

/**
 * The state of a shard coordinator, the homes of the slots of its stripe, to bytes and back: each region once, with its shards.
 *
 * <p>The coordinator sends all of it to a majority for each slot that it places, and places the next one only then. Pekko's own form has
 * the path of the region with each shard, some 10 kB that are then compressed. The class is not part of Pekko's API: should it get
 * another field, this does not compile.
 */
public final class HomesSerializer extends SerializerWithStringManifest {
    private static final String HOMES = "H1";
    private static final int BYTES_ABOUT = 1 << 10;

    private final ExtendedActorSystem system;

    public HomesSerializer(ExtendedActorSystem system) {
        this.system = system;
    }

    @Override
    public int identifier() {
        return 271005;
    }

    @Override
    public String manifest(Object state) {
        return HOMES;
    }

    /** Distributed Data compares digests of these bytes, so they must not depend on the node that writes them. */
    @Override
    public byte[] toBinary(Object object) {
        var state = (ShardCoordinator$Internal$State) object;
        var regions = new TreeMap<String, Vector<String>>();
        asJava(state.regions())
                .forEach((region, shards) -> regions.put(Serialization.serializedActorPath(region), shards));
        CborWriter out = new CborWriter(BYTES_ABOUT).array(regions.size());
        regions.forEach((path, shards) -> write(asJava(shards), out.text(path)));
        write(
                asJava(state.regionProxies()).stream()
                        .map(Serialization::serializedActorPath)
                        .sorted()
                        .toList(),
                out);
        write(asJava(state.unallocatedShards()).stream().sorted().toList(), out);
        return out.bool(state.rememberEntities()).toByteArray();
    }

    private static void write(List<String> texts, CborWriter out) {
        out.array(texts.size());
        texts.forEach(out::text);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        if (!manifest.equals(HOMES)) {
            throw new IllegalArgumentException("homes of a later version: " + manifest);
        }
        CborReader in = new CborReader(bytes);
        var homes = HashMap.<String, ActorRef>newBuilder();
        var regions = HashMap.<ActorRef, Vector<String>>newBuilder();
        for (int left = in.array(); left > 0; left--) {
            ActorRef region = actor(in.text());
            Vector<String> shards = read(in, shard -> shard);
            regions.addOne(new Tuple2<>(region, shards));
            asJava(shards).forEach(shard -> homes.addOne(new Tuple2<>(shard, region)));
        }
        Vector<ActorRef> proxies = read(in, this::actor);
        Vector<String> unallocated = read(in, shard -> shard);
        return new ShardCoordinator$Internal$State(
                homes.result(), regions.result(), proxies.toSet(), unallocated.toSet(), in.bool());
    }

    private static <T> Vector<T> read(CborReader in, Function<String, T> ofText) {
        VectorBuilder<T> all = new VectorBuilder<>();
        for (int left = in.array(); left > 0; left--) {
            all.addOne(ofText.apply(in.text()));
        }
        return all.result();
    }

    private ActorRef actor(String path) {
        return system.provider().resolveActorRef(path);
    }
}
