package dev.handover.election.zookeeper.internal;

import java.util.List;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/** Reads, writes and judges the access lists of znodes. */
public final class AccessLists {
    private static final String PERMISSIONS = "rwcda"; // in the order of ZooKeeper's bits

    private AccessLists() {}

    /** Returns whether every client of ZooKeeper may change a znode with this list. */
    public static boolean isOpen(List<ACL> acl) {
        return acl.stream()
                .anyMatch(entry -> entry.getId().equals(ZooDefs.Ids.ANYONE_ID_UNSAFE)
                        && (entry.getPerms() & ~ZooDefs.Perms.READ) != 0);
    }

    public static ACL parse(String entry) {
        String text = entry.strip();
        int scheme = text.indexOf(':');
        int id = text.lastIndexOf(':');
        String letters = text.substring(id + 1);
        if (scheme < 1 || id == scheme || !letters.matches("[" + PERMISSIONS + "]{1,5}")) {
            throw new IllegalArgumentException(
                    "entry '" + entry
                            + "' of an access list is not scheme:id:permissions with permissions of the letters cdrwa; write for example auth::cdrwa, x509:CN=orders-1:cdrwa or world:anyone:r");
        }
        int bits = 0;
        for (char letter : letters.toCharArray()) {
            bits |= 1 << PERMISSIONS.indexOf(letter);
        }
        return new ACL(bits, new Id(text.substring(0, scheme), text.substring(scheme + 1, id)));
    }

    /** Returns the entry in the form that {@link #parse} reads. */
    public static String format(ACL entry) {
        StringBuilder letters = new StringBuilder();
        for (int bit = 0; bit < PERMISSIONS.length(); bit++) {
            if ((entry.getPerms() & 1 << bit) != 0) {
                letters.append(PERMISSIONS.charAt(bit));
            }
        }
        return entry.getId().getScheme() + ":" + entry.getId().getId() + ":" + letters;
    }
}
