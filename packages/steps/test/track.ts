/** Returns an object that shows how the promise has settled so far, and handles the promise's rejection. */
export function track(promise) {
  const tracked = { state: "pending" };
  promise.then(
    (value) => Object.assign(tracked, { state: "resolved", value }),
    (error) => Object.assign(tracked, { state: "rejected", error }),
  );
  return tracked;
}
