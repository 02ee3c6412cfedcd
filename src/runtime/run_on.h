// RunOn: lets a coroutine await a task that runs on another executor.
//
//   Response response = co_await RunOn(&workers, &scope, MakePage(request));
//
// The caller continues on its own executor. `scope` owns the task meanwhile.
#pragma once

#include <type_traits>
#include <utility>

#include "runtime/task.h"

namespace steno {
namespace task_internal {

template <typename T>
using RunOnResult = std::conditional_t<std::is_void_v<T>, bool, T>;

template <typename T>
Task<void> RunAndReport(Task<T> task, Promise<RunOnResult<T>> done) {
  // The temporary destroys the task's frame before the caller, which it may refer to, continues.
  if constexpr (std::is_void_v<T>) {
    co_await Task<T>(std::move(task));
    done.Set(true);
  } else {
    T result = co_await Task<T>(std::move(task));
    done.Set(std::move(result));
  }
}

}  // namespace task_internal

template <typename T>
Task<T> RunOn(Executor* executor, TaskScope* scope, Task<T> task) {
  const Promise<task_internal::RunOnResult<T>> done;
  scope->Spawn(executor, task_internal::RunAndReport(std::move(task), done));
  [[maybe_unused]] auto result = co_await done.GetFuture();
  if constexpr (!std::is_void_v<T>) co_return result;
}

}  // namespace steno
