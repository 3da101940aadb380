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
 * Refuses nodes that want another number of replicas, as each would wait for what the others do not make; and those that do not sync
 * beside those that do, who would count them as a second disk.
 */
public final class ReplicasChecker extends JoinConfigCompatChecker {
    private static final String REPLICAS = "topgun.cluster.replicas";
    private static final String SYNC = RocksPersistence.CONFIG + ".sync";

    @Override
    public Seq<String> requiredKeys() {
        return seq(List.of(REPLICAS, SYNC));
    }

    @Override
    public ConfigValidation check(Config toCheck, Config actual) {
        return differing(REPLICAS, Config::getInt, toCheck, actual)
                .or(() -> differing(SYNC, Config::getBoolean, toCheck, actual))
                .<ConfigValidation>map(why -> new Invalid(seq(List.of(why))))
                .orElse(Valid.getInstance());
    }

    /** Nodes of earlier versions do not tell theirs. */
    private static Optional<String> differing(
            String key, BiFunction<Config, String, ?> read, Config there, Config here) {
        return !there.hasPath(key) || read.apply(there, key).equals(read.apply(here, key))
                ? Optional.empty()
                : Optional.of(key + " is " + read.apply(there, key) + " there and " + read.apply(here, key) + " here");
    }

    private static Seq<String> seq(List<String> all) {
        return CollectionConverters.asScala(all).toSeq();
    }
}
