// The trapped system calls, and the part that handles each.
#include <linux/fs.h>
#include <sys/syscall.h>

#include "tracer/kernel/machine.hpp"
#include "tracer/preload/call.hpp"

namespace parley::tracer {
namespace {

template <class Part>
auto to(Part& part, void (Part::*handler)(Thread&)) {
  return [&part, handler](Thread& thread) { (part.*handler)(thread); };
}

}  // namespace

void Machine::route(const Handler& handler, std::initializer_list<long> calls, CallKind kind) {
  for (const long call : calls) routes_[call] = {handler, kind};
}

void Machine::add_common_routes() {
  route(to(cpu_time_, &CpuTime::on_clock), {SYS_clock_gettime, SYS_gettimeofday, SYS_time, SYS_times, SYS_getrusage});
  route(to(*this, &Machine::on_random), {SYS_getrandom});
  route(&Identities::on_identity, {SYS_getcpu, SYS_sched_getaffinity});
  route(to(processes_, &Processes::on_exit), {SYS_exit, SYS_exit_group});
  route(to(waits_, &Waits::on_futex), {SYS_futex});
  route(to(waits_, &Waits::on_sleep), {SYS_nanosleep, SYS_clock_nanosleep, SYS_sched_yield});
  route(to(*this, &Machine::on_read),
        {SYS_read, SYS_readv, SYS_recvfrom, SYS_recvmsg, SYS_recvmmsg, SYS_accept, SYS_accept4}, CallKind::kRead);
  route(to(waits_, &Waits::on_poll), {SYS_poll, SYS_ppoll}, CallKind::kPoll);
  route(to(waits_, &Waits::on_select), {SYS_select, SYS_pselect6}, CallKind::kPoll);
  route(to(waits_, &Waits::on_epoll), {SYS_epoll_wait, SYS_epoll_pwait, SYS_epoll_pwait2}, CallKind::kPoll);
  route(to(processes_, &Processes::on_kill), {SYS_kill, SYS_tkill, SYS_tgkill, SYS_pidfd_send_signal});
  route(to(signals_, &Signals::on_signal_wait), {SYS_waitid, SYS_pause, SYS_rt_sigsuspend, SYS_rt_sigtimedwait});
  route(to(timers_, &Timers::on_interval_timer), {SYS_alarm, SYS_setitimer, SYS_getitimer});
  route(to(timers_, &Timers::on_timer_create), {SYS_timer_create});
  route(to(timers_, &Timers::on_event_file), {SYS_timerfd_create, SYS_eventfd, SYS_eventfd2});
  route(to(timers_, &Timers::on_timer), {SYS_timer_settime, SYS_timer_gettime, SYS_timer_getoverrun, SYS_timer_delete,
                                         SYS_timerfd_settime, SYS_timerfd_gettime});
  if (host_ == nullptr || host_->has_servers)  // the times of a client's files do not matter
    route(to(files_, &Files::on_status), {SYS_stat, SYS_lstat, SYS_fstat, SYS_newfstatat, SYS_statx});
  route(to(files_, &Files::on_open), {SYS_open, SYS_openat, SYS_openat2, SYS_creat}, CallKind::kOpen);
  route(to(*this, &Machine::on_write),
        {SYS_write, SYS_sendto, SYS_writev, SYS_pwrite64, SYS_pwritev, SYS_pwritev2, SYS_sendfile, SYS_splice,
         SYS_copy_file_range, SYS_ftruncate, SYS_fallocate, SYS_ioctl, SYS_sendmsg, SYS_sendmmsg},
        CallKind::kWrite);
  route(to(files_, &Files::on_names),
        {SYS_rename, SYS_renameat, SYS_renameat2, SYS_link, SYS_linkat, SYS_symlink, SYS_symlinkat, SYS_unlink,
         SYS_unlinkat, SYS_mkdir, SYS_mkdirat, SYS_rmdir, SYS_mknod, SYS_mknodat},
        CallKind::kNames);
  route(to(files_, &Files::on_attributes),
        {SYS_chmod, SYS_fchmod, SYS_fchmodat, SYS_utimensat, SYS_utimes, SYS_truncate});
  route(to(files_, &Files::on_map), {SYS_mmap});
  route(to(files_, &Files::on_sync), {SYS_fsync, SYS_fdatasync, SYS_msync, SYS_sync, SYS_syncfs}, CallKind::kSync);
  route(to(scheduler_, &Scheduler::on_lock), {kBeforeLock});
  route(to(*this, &Machine::on_unmodelled), {SYS_io_uring_setup, SYS_io_setup, SYS_futex_waitv, SYS_semtimedop,
                                             SYS_mq_timedsend, SYS_mq_timedreceive, SYS_ptrace});
  route(to(processes_, &Processes::on_child_wait), {SYS_wait4});
  route(to(signals_, &Signals::on_queue), {SYS_rt_sigqueueinfo, SYS_rt_tgsigqueueinfo});
}

void Machine::add_node_routes() {
  route(to(sockets_, &Sockets::on_network), {SYS_connect, SYS_listen});
  route(to(files_, &Files::on_bind), {SYS_bind});
  route(to(sockets_, &Sockets::on_socket_option), {SYS_setsockopt});
  route(to(identities_, &Identities::on_owner), {SYS_fcntl, SYS_getsockopt, SYS_clock_getres});
  route(to(timers_, &Timers::on_epoll_control), {SYS_epoll_ctl});
  route(
      to(identities_, &Identities::on_ids),
      {SYS_getpgid, SYS_setpgid, SYS_getpgrp, SYS_getsid, SYS_setsid, SYS_getpriority, SYS_setpriority, SYS_ioprio_get,
       SYS_ioprio_set, SYS_prlimit64, SYS_pidfd_open, SYS_kcmp, SYS_process_vm_readv, SYS_process_vm_writev});
  route(to(identities_, &Identities::on_ids),
        {SYS_sched_getparam, SYS_sched_setparam, SYS_sched_getscheduler, SYS_sched_setscheduler, SYS_sched_getattr,
         SYS_sched_setattr, SYS_sched_rr_get_interval});
  route(to(identities_, &Identities::on_path),
        {SYS_readlink, SYS_readlinkat, SYS_access, SYS_faccessat, SYS_faccessat2, SYS_chdir});
  route(&Identities::on_identity, {SYS_getpid, SYS_gettid, SYS_getppid});
  route(to(signals_, &Signals::on_unmodelled_file), {SYS_signalfd, SYS_signalfd4});
}

void Machine::add_host_routes() {
  const auto on_bind = [this](Thread& thread) {
    if (sockets_.socket_of(thread.borrow(thread.int_argument(0))) == nullptr) files_.on_bind(thread);
    sockets_.on_socket(thread);
  };
  const auto on_control = [this](Thread& thread) {
    thread.int_argument(1) == FICLONE ? on_write(thread) : sockets_.on_control(thread);
  };
  const auto on_signal_file = [this](Thread& thread) {
    timers_.forget_closed_timers();
    signals_.on_signal_file(thread);
  };
  route(on_bind, {SYS_bind});
  route(on_control, {SYS_ioctl});
  route(on_signal_file, {SYS_signalfd, SYS_signalfd4});
  route(to(sockets_, &Sockets::on_new_socket), {SYS_socket});
  route(to(sockets_, &Sockets::on_socket),
        {SYS_listen, SYS_connect, SYS_shutdown, SYS_getsockname, SYS_getpeername, SYS_getsockopt, SYS_setsockopt});
  route(to(files_, &Files::on_extended_attributes),
        {SYS_setxattr, SYS_lsetxattr, SYS_fsetxattr, SYS_removexattr, SYS_lremovexattr, SYS_fremovexattr});
  route(to(*this, &Machine::on_system_facts), {SYS_sysinfo});
  route(to(async_io_, &AsyncIo::on_setup), {SYS_io_setup});
  route(to(async_io_, &AsyncIo::on_destroy), {SYS_io_destroy});
  route(to(async_io_, &AsyncIo::on_submit), {SYS_io_submit});
  route(to(async_io_, &AsyncIo::on_events), {SYS_io_getevents, SYS_io_pgetevents});
}

}  // namespace parley::tracer
