package io.topgun.node.cluster;

import com.typesafe.config.Config;
import io.topgun.persistence.rocksdb.RocksPersistence;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Refuses nodes that want another number of replicas, as each would wait for what the others do not make; those that do not sync
 * beside those that do, who would count them as a second disk; and those that look for other coordinators of slots.
 */
public final class ReplicasChecker extends JoinConfigCompatChecker {
    /** The setting of how many coordinators place slots. */
    public static final String STRIPES = "topgun.sharding.stripes";

    private static final String REPLICAS = "topgun.cluster.replicas";
    private static final String SYNC = RocksPersistence.CONFIG + ".sync";

    @Override
    public Seq<String> requiredKeys() {
        return seq(List.of(REPLICAS, SYNC, STRIPES));
    }

    @Override
    public ConfigValidation check(Config toCheck, Config actual) {
        return differing(REPLICAS, Config::getInt, toCheck, actual)
                .or(() -> differing(SYNC, Config::getBoolean, toCheck, actual))
                .or(() -> differing(STRIPES, Config::getInt, toCheck, actual))
                .<ConfigValidation>map(why -> new Invalid(seq(List.of(why))))
                .orElse(Valid.getInstance());
    }

    private static Optional<String> differing(
            String key, BiFunction<Config, String, ?> read, Config there, Config here) {
        if (!there.hasPath(key)) {
            return Optional.of(
                    key + " is not known there, in an earlier version: stop all nodes, then start all with this one");
        }
        return read.apply(there, key).equals(read.apply(here, key))
                ? Optional.empty()
                : Optional.of(key + " is " + read.apply(there, key) + " there and " + read.apply(here, key) + " here");
    }

    private static Seq<String> seq(List<String> all) {
        return CollectionConverters.asScala(all).toSeq();
    }
}
