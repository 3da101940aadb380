package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.cluster.Valid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicasCheckerTest {
    @ParameterizedTest
    @CsvSource({
        "topgun.cluster.replicas = 3, true",
        "topgun.cluster.replicas = 2, false",
        "topgun.persistence.rocksdb.sync = true, true",
        "topgun.persistence.rocksdb.sync = off, false",
        "topgun.sharding.stripes = 4, false",
        "topgun.sharding.stripes = null, false"
    })
    void shouldTakeOnlyNodesThatKeepAsManyReplicasAsSafely(String there, boolean isTaken) {
        Config here = ConfigFactory.parseString(
                "topgun { cluster.replicas = 3, persistence.rocksdb.sync = on, sharding.stripes = 8 }");
        assertEquals(
                isTaken,
                new ReplicasChecker()
                        .check(ConfigFactory.parseString(there).withFallback(here), here)
                        .equals(Valid.getInstance()));
    }
}
