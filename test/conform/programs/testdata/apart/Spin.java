import java.util.concurrent.atomic.AtomicInteger;

// Threads wait in loops without a system call, each in its own way, until the main thread lets them go.
public class Spin {
    static volatile int stage;
    static final AtomicInteger lock = new AtomicInteger(1);

    public static void main(String[] args) throws Exception {
        Thread[] threads = {
            new Thread(() -> { while (stage < 1) Thread.onSpinWait(); }),
            new Thread(() -> { while (stage < 2) {} }),
            new Thread(() -> { while (!lock.compareAndSet(0, 1)) Thread.onSpinWait(); }),
            new Thread(() -> { for (long end = System.nanoTime() + 300_000_000; System.nanoTime() < end;) {} }),
        };
        for (Thread t : threads) t.start();
        for (int i = 1; i <= 2; i++) {
            Thread.sleep(5);
            stage = i;
        }
        lock.set(0);
        for (Thread t : threads) t.join();
    }
}
