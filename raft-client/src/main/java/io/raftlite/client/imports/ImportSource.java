package io.raftlite.client.imports;

import io.raftlite.client.text.DisplayText;
import io.raftlite.protocol.Content;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What the entries of a file show together about how it was made. {@link ImportReader} collects it. */
final class ImportSource {
    private final Set<String> formats = new LinkedHashSet<>();

    /** The first two of Consul. */
    private final Set<String> namespaces = new LinkedHashSet<>();

    private long etcdKeys;
    private boolean hasEtcdValue;
    private boolean hasFlaglessText;
    private boolean hasFlaglessBytes;

    ImportSource() {}

    void onOwnEntry() {
        formats.add("Raft Lite");
    }

    void onEtcdEntry(boolean hasValue) {
        formats.add("etcd");
        etcdKeys++;
        hasEtcdValue |= hasValue;
    }

    void onConsulEntry(String namespace) {
        formats.add("Consul");
        if (namespaces.size() < 2) {
            namespaces.add(namespace);
        }
    }

    void onValueWithoutFlags(Content decoded) {
        hasFlaglessBytes |= decoded.isBinary();
        hasFlaglessText |= !decoded.isBinary() && decoded.length() > 0;
    }

    /** Returns whether values may have been decoded by mistake. Words like "true" and "8080" are valid base64, but rarely of a text. */
    boolean isAmbiguous() {
        return hasFlaglessBytes && !hasFlaglessText;
    }

    /** Names the programs in whose formats the keys are. */
    String format() {
        return String.join(" and ", formats);
    }

    /** Returns whether the file may be from {@code etcdctl --keys-only}. Keys with empty values look the same. */
    boolean looksKeysOnly() {
        return etcdKeys > 0 && !hasEtcdValue;
    }

    /** Returns what the user may not expect of this file. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (looksKeysOnly()) {
            notes.add(
                    "the file has " + DisplayText.count(etcdKeys, "key")
                            + " of etcd and only empty values, as from etcdctl --keys-only; for the values, leave that option out");
        }
        if (namespaces.size() > 1) {
            notes.add("several namespaces of Consul, such as " + String.join(" and ", namespaces)
                    + ", merge into one store; to keep them apart, export each alone, and give it a group or a prefix");
        }
        if (hasFlaglessText) {
            notes.add("entries without \"flags\" are read as Consul reads them: their values are base64");
        }
        return notes;
    }
}
