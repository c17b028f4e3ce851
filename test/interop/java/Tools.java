import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
// Exit is in the first of these up to Kafka 4.3, and in the second from 4.4 on.
import org.apache.kafka.common.utils.*;
import org.apache.kafka.common.utils.internals.*;

/**
 * Runs Kafka's command-line tools one after the other in one process: a JVM for each would take most of the time. A line of its input
 * has what the tool reads, its class and its arguments. The answer is a line with its exit code, its output and its errors. All but the
 * code are in base 64.
 */
public class Tools {
    /** What a tool leaves to do for the end of its process. */
    private static final List<Runnable> hooks = new ArrayList<>();

    /** Ends a tool instead of the process. Some catch it and want to end once more: the first code counts. */
    private static class Ended extends Error {
        Ended() {
            super("", null, false, false);
        }

        @Override
        public void printStackTrace() {}
    }

    private static volatile Integer code;

    private static void end(int wanted) {
        if (code == null) code = wanted;
        throw new Ended();
    }

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        Exit.setExitProcedure((wanted, message) -> end(wanted));
        Exit.setHaltProcedure((wanted, message) -> end(wanted));
        Exit.setShutdownHookAdder((name, hook) -> hooks.add(hook));
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            byte[][] words = Arrays.stream(command.split(" ", -1)).map(Base64.getDecoder()::decode).toArray(byte[][]::new);
            ByteArrayOutputStream output = new ByteArrayOutputStream(), errors = new ByteArrayOutputStream();
            System.setIn(new ByteArrayInputStream(words[0]));
            System.setOut(new PrintStream(output, true));
            System.setErr(new PrintStream(errors, true));
            int ended = run(Arrays.stream(words).skip(1).map(String::new).toArray(String[]::new));
            answers.println(ended + " " + encoded(output) + " " + encoded(errors));
        }
        Runtime.getRuntime().halt(0);
    }

    private static String encoded(ByteArrayOutputStream bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static int run(String[] words) throws Exception {
        code = null;
        hooks.clear();
        var main = Class.forName(words[0]).getDeclaredMethod("main", String[].class);
        main.setAccessible(true);
        try {
            main.invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
            // Whatever it has begun goes on, as in a process of its own: kafka-replica-verification works in threads.
            if (code == null) return 0;
        } catch (InvocationTargetException failure) {
            if (!(failure.getCause() instanceof Ended)) {
                failure.getCause().printStackTrace();
                return 1;
            }
        }
        for (Runnable hook : List.copyOf(hooks)) hook.run();
        return code;
    }
}
