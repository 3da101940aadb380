package io.topgun.node.cluster;

import io.topgun.node.settings.ClusterSettings;
import org.apache.pekko.cluster.UniqueAddress;

/**
 * One run of a node: a node that is started again under its old address is another one.
 *
 * @param address of the actor system, as {@code pekko://topgun@10.0.0.1:7270}
 * @param uid made by the actor system when it starts
 */
public record NodeId(String address, long uid) implements Comparable<NodeId> {
    /** That of a member. */
    public static NodeId of(UniqueAddress member) {
        return new NodeId(member.address().toString(), member.longUid());
    }

    /** Where it is, as {@code 10.0.0.1:7270}. */
    public String hostPort() {
        return hostPort(address);
    }

    /** Where a node of such an address is. */
    public static String hostPort(String address) {
        return address.substring(address.indexOf('@') + 1);
    }

    /** Whether it is found through a name service. */
    boolean hasName() {
        return hasName(hostPort());
    }

    /** The same of a {@code host:port}. */
    static boolean hasName(String hostPort) {
        return ClusterSettings.isName(hostPort.substring(0, hostPort.lastIndexOf(':')));
    }

    /** As records are compared, but the uid first: it differs nearly always, and its hash needs no look at the address. */
    @Override
    public boolean equals(Object other) {
        return other instanceof NodeId that && uid == that.uid && address.equals(that.address);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(uid);
    }

    @Override
    public int compareTo(NodeId that) {
        int order = address.compareTo(that.address);
        return order != 0 ? order : Long.compare(uid, that.uid);
    }

    @Override
    public String toString() {
        return address + "#" + uid;
    }
}
