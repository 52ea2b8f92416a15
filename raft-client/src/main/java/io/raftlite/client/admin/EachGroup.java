package io.raftlite.client.admin;

import io.raftlite.client.RaftClientException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Does work for one group after the other. A group that fails does not stop the others. */
public final class EachGroup {
    public interface Work<T> {
        T run(String group) throws IOException;
    }

    private EachGroup() {}

    /** Returns the results by group, or throws the first failure at the end. It has the others as suppressed exceptions. */
    public static <T> SortedMap<String, T> run(Collection<String> groups, Work<T> work) throws IOException {
        SortedMap<String, T> results = new TreeMap<>();
        List<Exception> failures = new ArrayList<>();
        for (String group : groups) {
            try {
                results.put(group, work.run(group));
            } catch (IOException | RaftClientException failure) {
                failure.addSuppressed(new IOException("in the group " + group));
                failures.add(failure);
            }
        }
        if (failures.isEmpty()) {
            return results;
        }
        Exception first = failures.get(0);
        failures.stream().skip(1).forEach(first::addSuppressed);
        if (first instanceof IOException ofFile) {
            throw ofFile;
        }
        throw (RaftClientException) first;
    }
}
