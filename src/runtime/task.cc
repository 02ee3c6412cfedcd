#include "runtime/task.h"

namespace steno {

namespace {

// A ring of roots, of which the scope has the one that is none.
struct Link {
  Link() = default;
  Link(const Link&) = delete;

  void InsertAfter(Link* other) {
    before = other;
    after = other->after;
    before->after = after->before = this;
  }
  void Remove() {
    before->after = after;
    after->before = before;
    before = after = this;
  }

  Link* before = this;
  Link* after = this;
};

}  // namespace

struct TaskScope::Roots {
  mutable absl::Mutex mu;
  Link ring ABSL_GUARDED_BY(mu);
  int64_t count ABSL_GUARDED_BY(mu) = 0;
};

namespace {

// A root frame: owns the task that it runs, and removes itself from its scope when that is done.
struct Root {
  struct promise_type : task_internal::PromiseBase, Link {
    std::shared_ptr<TaskScope::Roots> roots;

    Root get_return_object() {
      return Root{std::coroutine_handle<promise_type>::from_promise(*this)};
    }
    struct Final {
      bool await_ready() noexcept { return false; }
      void await_suspend(std::coroutine_handle<promise_type> self) noexcept {
        const std::shared_ptr<TaskScope::Roots> roots = self.promise().roots;
        {
          absl::MutexLock lock(&roots->mu);
          self.promise().Remove();
          --roots->count;
        }
        self.destroy();
      }
      void await_resume() noexcept {}
    };
    Final final_suspend() noexcept { return {}; }
    void return_void() {}
  };
  std::coroutine_handle<promise_type> handle;
};

Root RunRoot(Task<void> task) {
  co_await task;
}

}  // namespace

void task_internal::DieOfException() noexcept {
  const char* what = "";
  try {
    throw;
  } catch (const std::exception& exception) {
    what = exception.what();
  } catch (...) {
    what = "not a std::exception";
  }
  CheckFailure(__FILE__, __LINE__, "an exception left a Task:").stream() << what;
  __builtin_unreachable();
}

std::exception_ptr task_internal::CurrentStatementFault() noexcept {
  try {
    throw;
  } catch (const StatementFault&) {
    return std::current_exception();
  } catch (...) {
    DieOfException();
  }
}

Task<void> Sleep(int64_t delay_ns) {
  Executor* executor = co_await CurrentExecutor{};
  Promise<bool> done;
  executor->PostAfter(delay_ns, [done] { done.Set(true); });
  co_await done.GetFuture();
}

Task<void> Yield() {
  Executor* executor = co_await CurrentExecutor{};
  Promise<bool> done;
  executor->Post([done] { done.Set(true); });
  co_await done.GetFuture();
}

TaskScope::TaskScope() : roots_(std::make_shared<Roots>()) {}

TaskScope::~TaskScope() {
  // The destroyed frames restore the contexts that they had paused.
  const StatementContext::Pause pause;
  for (;;) {
    Link* first;
    {
      absl::MutexLock lock(&roots_->mu);
      first = roots_->ring.after;
      if (first == &roots_->ring) return;
      first->Remove();
      --roots_->count;
    }
    std::coroutine_handle<Root::promise_type>::from_promise(
        *static_cast<Root::promise_type*>(first))
        .destroy();
  }
}

std::coroutine_handle<> TaskScope::MakeRoot(Executor* executor, Task<void> task) {
  Root root = RunRoot(std::move(task));
  root.handle.promise().executor = executor;
  root.handle.promise().roots = roots_;
  absl::MutexLock lock(&roots_->mu);
  root.handle.promise().InsertAfter(&roots_->ring);
  ++roots_->count;
  return root.handle;
}

void TaskScope::Spawn(Executor* executor, Task<void> task) {
  const std::coroutine_handle<> root = MakeRoot(executor, std::move(task));
  executor->Post([root] { root.resume(); });
}

void TaskScope::Start(Executor* executor, Task<void> task) {
  // The root may outlive the caller's statement.
  const StatementContext::Pause pause;
  MakeRoot(executor, std::move(task)).resume();
}

int64_t TaskScope::size() const {
  absl::MutexLock lock(&roots_->mu);
  return roots_->count;
}

}  // namespace steno
