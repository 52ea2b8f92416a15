package notes;

import io.raftlite.typed.TypedMachine;
import java.util.Map;
import java.util.TreeMap;

/** The replicated state: texts by name. The result of a command is the number of notes. */
public class Notes extends TypedMachine<Notes.Put, Integer, Map<String, String>> {

    /** Replaces a text, or appends to it. */
    record Put(String name, String text, boolean appends) {}

    Map<String, String> texts = new TreeMap<>();

    @Override
    protected Integer apply(Put command) {
        texts.merge(command.name(), command.text(), (old, text) -> command.appends() ? old + text : text);
        return texts.size();
    }

    @Override
    protected Map<String, String> state() {
        return texts;
    }

    @Override
    protected void restore(Map<String, String> state) {
        texts = state;
    }
}
