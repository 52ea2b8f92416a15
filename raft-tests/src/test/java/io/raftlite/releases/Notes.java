package io.raftlite.releases;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The program of the recorded directories {@code typed}. It must compile with every release since 1.1; never change its records. */
class Notes extends TypedMachine<Notes.Note, Integer, List<Notes.Note>> {
    record Note(String text, long stars, Set<String> tags, Map<String, Double> scores) {
        static Note of(String text) {
            return new Note(text, text.length(), Set.of("a", "b"), Map.of("half", 0.5));
        }
    }

    List<Note> notes = new ArrayList<>();

    @Override
    protected Integer apply(Note note) {
        notes.add(note);
        return notes.size();
    }

    @Override
    protected List<Note> state() {
        return List.copyOf(notes);
    }

    @Override
    protected void restore(List<Note> state) {
        notes = new ArrayList<>(state);
    }

    /** Adds a note to the directory, and runs until the process ends. */
    public static void main(String[] directoryAndText) throws Exception {
        new Notes().run(directoryAndText[0], directoryAndText[1]);
    }

    final void run(String directory, String text) throws Exception {
        RaftNode node = RaftNode.start(
                NodeConfig.builder("raft", "A", Map.of("A", URI.create("http://localhost:1")))
                        .data(Path.of(directory))
                        .build(),
                this);
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        node.ready().join();
        node.submit(this, Note.of(text)).join();
        System.out.println("added " + text);
        node.stopped().join();
    }
}
