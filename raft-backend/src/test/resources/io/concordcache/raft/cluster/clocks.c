/*
 * Shifts the clocks of a process; see ProcessClocks. The file $TEST_CLOCK_OFFSETS holds two 64-bit offsets in nanoseconds, which
 * are added to the monotonic clock and to the wall clock.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL

static volatile int64_t *offsets;
static int (*real_clock_gettime)(clockid_t, struct timespec *);

__attribute__((constructor)) static void load(void) {
    int file = open(getenv("TEST_CLOCK_OFFSETS"), O_RDONLY);
    offsets = mmap(NULL, 2 * sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
    real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    if (offsets == MAP_FAILED || !real_clock_gettime) {
        abort();
    }
    close(file);
}

static int64_t offset_of(clockid_t clock) {
    return clock == CLOCK_MONOTONIC ? offsets[0] : clock == CLOCK_REALTIME ? offsets[1] : 0;
}

static struct timespec plus(struct timespec time, int64_t nanos) {
    int64_t sum = time.tv_sec * SECOND + time.tv_nsec + nanos;
    return (struct timespec) {sum / SECOND, sum % SECOND};
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    if (!real_clock_gettime) { /* the constructor of another library is calling */
        load();
    }
    int64_t offset;
    do { /* again, if the process was suspended in between */
        offset = offset_of(clock);
        if (real_clock_gettime(clock, time) != 0) {
            return -1;
        }
    } while (offset != offset_of(clock));
    *time = plus(*time, offset);
    return 0;
}

/* The kernel needs a deadline by its own clock. A condition does not reveal its clock, but no uptime is as high as a date. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    clockid_t clock = deadline->tv_sec < 1000000000 ? CLOCK_MONOTONIC : CLOCK_REALTIME;
    int64_t offset = offset_of(clock);
    struct timespec real = plus(*deadline, -offset);
    int result = pthread_cond_clockwait(condition, mutex, clock, &real);
    return result == ETIMEDOUT && offset != offset_of(clock) ? 0 : result; /* a spurious wake-up, so the caller waits again */
}
