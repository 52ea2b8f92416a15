package io.raftlite.sim.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One command of a scenario, as words with their positions.
 *
 * @param source the name of the scenario
 * @param line its line, from 1
 * @param words the command and its arguments
 */
record ScenarioStep(String source, int line, List<Word> words) {
    private static final Pattern WORD = Pattern.compile("\\S+");

    /** @param column the column at which the word begins, from 1 */
    record Word(String text, int column) {
        /** Returns the part from {@code begin}, inclusive, to {@code end}, exclusive, with its own position. */
        Word part(int begin, int end) {
            return new Word(text.substring(begin, end), column + begin);
        }
    }

    ScenarioStep {
        words = List.copyOf(words);
    }

    static ScenarioStep parse(String source, int line, String text) {
        List<Word> words = new ArrayList<>();
        Matcher matcher = WORD.matcher(text);
        while (matcher.find()) {
            words.add(new Word(matcher.group(), matcher.start() + 1));
        }
        return new ScenarioStep(source, line, words);
    }

    Word verb() {
        return words.get(0);
    }

    /**
     * Returns the argument at {@code position}, from 1. If it is missing, the error names {@code what} was expected.
     */
    Word word(int position, String what) {
        if (position >= words.size()) {
            Word last = words.get(words.size() - 1);
            Word end = last.part(last.text().length(), last.text().length());
            throw error(end, "here belongs " + what);
        }
        return words.get(position);
    }

    /** Returns the arguments from {@code position} on. */
    List<Word> from(int position) {
        return words.subList(Math.min(position, words.size()), words.size());
    }

    /** Fails if there is an argument at {@code position}. */
    void endsBefore(int position) {
        if (position < words.size()) {
            Word extra = words.get(position);
            throw error(extra, "'" + extra.text() + "' is too much here");
        }
    }

    long number(Word word) {
        try {
            return Long.parseLong(word.text());
        } catch (NumberFormatException wrong) {
            throw error(word, "'" + word.text() + "' is not a number");
        }
    }

    ScenarioException error(Word at, String message) {
        return new ScenarioException(position(at), message);
    }

    ScenarioException broken(Exception cause) {
        return new ScenarioException(position(verb()), String.valueOf(cause.getMessage()), cause);
    }

    private String position(Word at) {
        return source + ":" + line + ":" + at.column();
    }
}
